# ctest reads this before it runs anything, so every test inherits these variables.
# Tests that build an environment for their servers use server_environment() of tests/cluster/cluster.py.
set(ENV{LYNXDB_CHECK_INVARIANTS} 1)
