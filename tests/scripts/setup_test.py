"""How the scripts adapt to a machine: its limits, its system and its packages. Run: setup_test.py [CLASS]

The real scripts run in a copy, with a stand-in for apt, so nothing is downloaded or installed.
"""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
GB = 2**30


class Machine(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="lynxdb-setup-")))
        shutil.copytree(ROOT / "scripts", self.root / "scripts")
        self.path = f"{self.root}/bin:/usr/bin:/bin"
        self.program("bin/apt-get", "exit 1")
        self.program("bin/sudo", '"$@"')
        for name, version in ("g++", "16.1.0"), ("cmake", "cmake version 4.10.0"), ("node", "v26.0.0"), ("npm", "11"):
            self.program(f"bin/{name}", f"echo {version}")

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(f"{text}\n")

    def program(self, name, text):
        self.write(name, f"#!/bin/bash\n{text}")
        (self.root / name).chmod(0o755)

    def call(self, *command):
        return subprocess.run(command, cwd=self.root, env={**os.environ, "PATH": self.path}, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=120, check=False)

    def output(self, *command):
        result = self.call(*command)
        self.assertEqual(result.returncode, 0, result)
        return result.stdout.strip()


class Limits(Machine):
    def test_the_tightest_limit_decides_the_number_of_jobs(self):
        self.program("bin/nproc", "echo 16")
        v1, v2 = "5:cpuset:/x\n4:cpu,cpuacct:/a/b\n3:memory:/a/b\n0::/", "0::/a/b"
        for number, (groups, free_gb, files, jobs) in enumerate([
            (None, 64, {}, 16),
            (v2, 4, {}, 4),
            (v2, 64, {"a/b/memory.max": "max", "a/b/cpu.max": "max 100000"}, 16),
            (v2, 64, {"a/b/memory.max": 8 * GB, "a/memory.max": 3 * GB, "other/memory.max": GB}, 3),
            (v2, 64, {"a/b/cpu.max": "250000 100000"}, 3),
            ("0::/", 64, {"memory.max": GB // 2}, 1),
            (v1, 64, {"memory/memory.limit_in_bytes": 2**63 - 4096, "cpu/cpu.cfs_quota_us": -1,
                      "cpu/cpu.cfs_period_us": 100000}, 16),
            (v1, 64, {"memory/memory.limit_in_bytes": 5 * GB}, 5),
            (v1, 64, {"cpu/a/cpu.cfs_quota_us": 100000, "cpu/a/cpu.cfs_period_us": 50000}, 2),
        ]):
            self.write(f"{number}/proc/meminfo", f"MemAvailable: {free_gb * 2**20} kB")
            if groups:
                self.write(f"{number}/proc/self/cgroup", groups)
            for name, value in files.items():
                self.write(f"{number}/sys/fs/cgroup/{name}", value)
            command = f"set -euo pipefail; . scripts/common.sh; job_limits {number} | smallest_limit"
            self.assertEqual(self.output("bash", "-c", command), str(jobs), files)


class OtherSystems(Machine):
    def assert_one_message(self, reason):
        for script in ("run", "test", "build", "install-deps"):
            result = self.call(f"scripts/{script}")
            self.assertEqual((result.returncode, result.stdout), (1, ""), result)
            self.assertRegex(result.stderr, rf"\Aerror: .*{reason}.*\nhint: .*Dockerfile.*\n\Z")

    def test_macos(self):
        self.program("bin/uname", "echo Darwin")
        self.assert_one_message("Darwin")

    def test_linux_without_apt(self):
        (self.root / "bin/apt-get").unlink()
        for name in ("bash", "dirname", "uname", "tail"):
            (self.root / "bin" / name).symlink_to(shutil.which(name))
        self.path = str(self.root / "bin")
        self.assert_one_message("no apt")


class Toolchain(Machine):
    def setUp(self):
        super().setUp()
        self.write("installed", "\n".join(
            f"{name} installed" for name in self.output("scripts/install-deps", "--list").split()))
        self.program("bin/dpkg-query", "cat installed")

    def test_everything_that_is_too_old_is_named_before_apt_runs(self):
        self.write("installed", "")
        self.program("bin/apt-get", "touch apt-ran")
        self.program("bin/g++", "echo 9.5.0")
        self.program("bin/cmake", "echo cmake version 4.3.9")
        self.program("bin/node", "exit 127")
        result = self.call("scripts/build")
        self.assertEqual(result.returncode, 1)
        self.assertIn("  g++ 16 or later (found 9.5.0)\n  cmake 4.4 or later (found 4.3.9)\n"
                      "  node 26 or later (found none)\nhint: scripts/install-toolchain", result.stderr)
        self.assertFalse((self.root / "apt-ran").exists())

    def test_only_the_page_needs_node(self):
        self.output("scripts/install-deps")
        self.program("bin/node", "echo v18.20.4")
        self.assertEqual(self.call("scripts/install-deps").returncode, 1)
        self.output("scripts/install-deps", "--no-page")

    def test_root_needs_no_compiler_to_install_the_packages(self):
        self.program("bin/g++", "exit 127")
        self.output("scripts/install-deps", "--apt-only")

    def test_a_download_with_a_wrong_checksum_is_not_installed(self):
        self.program("bin/curl", 'echo damaged >"$(basename "${@: -1}")"')
        self.program("bin/apt-get", "")
        for tool in ("gcc", "cmake", "node"):
            result = self.call("scripts/install-toolchain", "tools", tool)
            self.assertEqual(result.returncode, 1)
            self.assertRegex(result.stderr, f"error: {tool}-.* has the wrong checksum")
            self.assertEqual(list((self.root / "tools").iterdir()), [])

    def test_a_tool_is_downloaded_once(self):
        self.program("archive/top/bin/cmake", "echo new")
        self.output("tar", "-czf", "cmake.tar.gz", "-C", "archive", "top")
        self.program("bin/apt-get", "")
        self.program("bin/curl", f"""name=$(basename "${{@: -1}}")
            case $name in
                *.txt) sha256sum ./*.tar.gz | sed 's|\\./||' >"$name" ;;
                *) cp {self.root}/cmake.tar.gz "$name" ;;
            esac""")
        self.output("scripts/install-toolchain", "tools", "cmake")
        self.program("bin/curl", "exit 1")
        self.output("scripts/install-toolchain", "tools", "cmake")
        self.assertEqual(self.output("tools/bin/cmake"), "new")


class Packages(Machine):
    def test_apt_may_remove_nothing_and_is_not_called_once_all_is_there(self):
        self.write("installed", "")
        self.program("bin/dpkg-query", "cat installed")
        self.program("bin/apt-cache", "cat known")
        self.write("known", self.output("scripts/install-deps", "--list", "--all"))
        self.program("bin/apt-get", 'printf "%s installed\\n" "$@" >>installed')
        self.output("scripts/install-deps", "--basic-tests", "--no-page")
        words = set((self.root / "installed").read_text().split())
        self.assertLessEqual({"--no-remove", "python3-pytest"}, words)
        self.assertFalse(words & {"clang-22", "clang-tidy-22", "chromium-headless-shell"})
        self.program("bin/apt-get", "exit 1")
        self.output("scripts/install-deps", "--basic-tests", "--no-page")

    def test_no_old_toolchain_is_installed(self):
        packages = set(self.output("scripts/install-deps", "--list", "--long").split())
        self.assertFalse(packages & {"g++", "cmake", "nodejs", "npm"})
        self.assertEqual({name for name in packages if "-19" in name}, {"clang-format-19"})

    def test_no_server_is_installed(self):
        servers = set(self.output("bash", "-c", '. scripts/servers.sh; echo "${server_packages[@]}"').split())
        self.assertIn("rsyslog", servers)
        self.assertFalse(servers & set(self.output("scripts/install-deps", "--list", "--long").split()))

    def test_run_passes_no_page_to_the_build(self):
        self.program("scripts/build", 'echo "build $*" >&2; exit 1')
        self.assertEqual(self.call("scripts/run", "--no-page").stderr, "build --no-page\n")


class Servers(Machine):
    def offer_etcd(self, download):
        self.program("bin/apt-get", f"""case " $* " in
            *" indextargets "*) echo file:/nowhere stable main ;;
            *" download "*) {download} ;;
        esac""")

    def test_a_server_is_unpacked_once_and_a_failed_download_is_repeated(self):
        self.write("etcd/DEBIAN/control", "Package: etcd-server\nVersion: 1\nArchitecture: all")
        self.program("etcd/usr/bin/etcd", 'echo "$PPID $1"')
        self.output("dpkg-deb", "--nocheck", "--build", "etcd", "etcd.deb")
        self.offer_etcd("exit 100")
        self.assertEqual(self.call("scripts/fetch-deps", "servers", "etcd").returncode, 100)
        self.assertFalse((self.root / "build/servers/bin/etcd").exists())
        for download in (f"cp {self.root}/etcd.deb .", "exit 100"):
            self.offer_etcd(download)
            self.output("scripts/fetch-deps", "servers", "etcd")
        # Tests signal the process that they started, so no shell may remain between them and the server.
        (self.root / "build").rename(self.root / "moved build")
        self.assertEqual(self.output("moved build/servers/bin/etcd", "a b"), f"{os.getpid()} a b")

    def test_an_unknown_server_is_refused(self):
        result = self.call("scripts/fetch-deps", "servers", "ngnix")
        self.assertEqual(result.returncode, 2)
        self.assertRegex(result.stderr, "unknown server 'ngnix'.* nginx")


if __name__ == "__main__":
    unittest.main()
