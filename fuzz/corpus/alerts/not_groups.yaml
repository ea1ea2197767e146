groups:x:
- a
- b
