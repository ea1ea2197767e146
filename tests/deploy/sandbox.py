"""Containers without a container engine: processes in namespaces, on a bridge that only the test can reach."""

import ctypes
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/cluster"))

GATEWAY = "10.77.0.1"
WORK = Path(os.environ.get("SANDBOX_DIRECTORY", "/nonexistent"))
os.environ["PATH"] += ":/usr/sbin:/sbin"


def skip(why):
    print(f"skipped: {why}")
    sys.exit(77)


def run(*words, check=True, **options):
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True,
                          **{"timeout": 900, **options})
    assert not check or done.returncode == 0, f"{words}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout if check else done


def main(tests):
    """argv: the binary, then names of tests (default: all). Each runs in namespaces of its own, and every process,
    mount and address ends with it."""
    if "SANDBOX_DIRECTORY" in os.environ:
        return run_inside(tests[sys.argv[2]])
    if os.geteuid() != 0:
        skip("network namespaces need root")
    isolate = ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
    trial = "ip link add trial type bridge && grep -w overlay /proc/filesystems"
    if run(*isolate, "sh", "-c", trial, check=False).returncode != 0:
        skip("this machine makes no network namespaces with bridges and overlay mounts")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    inherited = {key: value for key, value in os.environ.items()
                 if not re.match(r"LYNXDB_|AWS_|KUBE|HELM_|.*_proxy$", key, re.IGNORECASE)}
    for name in sys.argv[2:] or tests:
        began = time.monotonic()
        with tempfile.TemporaryDirectory(prefix="lynxdb-deploy-") as directory:
            code = subprocess.run([*isolate, sys.executable, "-u", sys.argv[0], os.path.abspath(sys.argv[1]), name],
                                  env={**inherited, "SANDBOX_DIRECTORY": directory, "HOME": directory}).returncode
        if code != 0:
            sys.exit(f"FAILED {name}")
        print(f"ok {name} ({time.monotonic() - began:.1f} s)", flush=True)


def run_inside(test):
    (WORK / "logs").mkdir()
    (WORK / "layers").mkdir()
    run("mount", "-t", "tmpfs", "none", "/run")
    run("ip", "-batch", "-", input=f"link set lo up\nlink add pods type bridge\naddress add {GATEWAY}/16 dev pods\n"
                                   "link set pods address 02:00:00:00:00:01 up\n")
    try:
        test(Image.of_dockerfile(sys.argv[1]))
    except BaseException:
        for log in sorted((WORK / "logs").iterdir()):
            print(f"--- {log.name}", *(line[:400] for line in log.read_text(errors="replace").splitlines()[-15:]),
                  sep="\n")
        raise


def daemon(name, *words, **options):
    with open(WORK / "logs" / name, "ab") as log:
        return subprocess.Popen([str(word) for word in words], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                start_new_session=True, **options)


def conda_tools(*programs):
    """Puts conda-forge's programs on the PATH. CONTRIBUTING.md says how to install them."""
    os.environ["PATH"] = f"{os.environ.get('DEPLOY_TOOLS', ROOT / 'build/deploy-tools')}/bin:{os.environ['PATH']}"
    if missing := [program for program in programs if not shutil.which(program)]:
        skip(f"conda-forge's tools are missing: {' '.join(missing)}")


class Image:
    def __init__(self, root, env, user="0:0", entrypoint=(), command=(), healthcheck=()):
        self.root, self.env, self.user = root, env, user
        self.entrypoint, self.command, self.healthcheck = list(entrypoint), list(command), list(healthcheck)

    @staticmethod
    def of_dockerfile(binary):
        """The file system from the Dockerfile's own script, and the settings of its last stage."""
        run(ROOT / "scripts/image-root", WORK / "image", binary)
        stage = (ROOT / "Dockerfile").read_text().split("\nFROM scratch\n")[1]
        lines = dict(line.split(" ", 1) for line in stage.splitlines())
        return Image(WORK / "image", dict(pair.split("=", 1) for pair in lines["ENV"].split()), lines["USER"],
                     json.loads(lines["ENTRYPOINT"]), json.loads(lines["CMD"]),
                     json.loads(lines["HEALTHCHECK"].split(" CMD ")[1]))

    @staticmethod
    def of_this_machine(*entrypoint):
        """Stands in for another project's image."""
        return Image(Path("/"), {"PATH": os.environ["PATH"]}, entrypoint=entrypoint)


class Host:
    """A network namespace with an address that no other has had."""

    numbers = iter(range(2, 65000))

    def __init__(self, name, resolv_conf):
        number = next(Host.numbers)
        self.name, self.id, self.address = name, f"h{number}", f"10.77.{number // 256}.{number % 256}"
        self.files = WORK / "hosts" / self.id
        self.files.mkdir(parents=True)
        (self.files / "resolv.conf").write_text(resolv_conf)
        (self.files / "hosts").write_text(f"127.0.0.1 localhost\n{self.address} {name}\n")
        run("ip", "-batch", "-", input=f"netns add {self.id}\n"
                                       f"link add {self.id} type veth peer name eth0 netns {self.id}\n"
                                       f"link set {self.id} master pods up\n")
        run("ip", "-n", self.id, "-batch", "-",
            input=f"link set lo up\naddress add {self.address}/16 dev eth0\nlink set eth0 up\n")

    def udp_socket(self, address):
        """Bound inside the namespace, from a thread that is then discarded."""
        def bind():
            with open(f"/run/netns/{self.id}") as namespace:
                assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0
            bound = socket.socket(type=socket.SOCK_DGRAM)
            bound.bind(address)
            return bound
        with ThreadPoolExecutor(1) as thread:
            return thread.submit(bind).result()

    def unplug(self):
        """From now on its address is silent, as that of a deleted pod is."""
        run("ip", "link", "delete", self.id)


class Container:
    """Process 1 of a PID namespace, with the image as its root and nothing inherited from the test's environment."""

    def __init__(self, image, host, command, env, mounts=(), user=None, read_only=True):
        """`mounts`: (source, target, whether it is read-only)."""
        self.user = user or image.user
        env = {**image.env, "HOSTNAME": host.name, "LYNXDB_CHECK_INVARIANTS": "1", **env}
        self.env = [f"{key}={value}" for key, value in env.items()]
        self.log = WORK / "logs" / host.name
        mounts = [*mounts, *((host.files / name, f"/etc/{name}", True) for name in ("resolv.conf", "hosts")),
                  *((device, device, False) for device in ("/dev/null", "/dev/urandom"))]
        steps = [f"hostname {host.name}", f"mount -t tmpfs none {WORK}/layers", f"cd {WORK}/layers",
                 "mkdir upper work root",
                 f"mount -t overlay none -o lowerdir={image.root},upperdir=upper,workdir=work root",
                 "mkdir -p root/proc", "mount -t proc none root/proc"]
        for source, target, is_read_only in mounts:
            steps.append(f"mkdir -p root{target}" if Path(source).is_dir() else
                         f"install -D /dev/null root{target}")
            steps.append(f"mount --bind {'-o ro' if is_read_only else ''} {source} root{target}")
        if read_only:
            steps.append("mount -o remount,bind,ro root")
        steps.append(shlex.join(["exec", "setpriv", "--no-new-privs", "env", "-i", *self.env, shutil.which("chroot"),
                                 f"--userspec={self.user}", "root", *command]))
        self.process = daemon(host.name, "nsenter", f"--net=/run/netns/{host.id}", "unshare", "--mount", "--uts",
                              "--pid", "--fork", "sh", "-ec", "\n".join(steps))

    def pid(self):
        """None before the process has started and after it has ended."""
        parent = self.process.pid
        children = "" if self.process.poll() is not None else Path(f"/proc/{parent}/task/{parent}/children").read_text()
        return int(children) if children else None

    def signal(self, number):
        if pid := self.pid():
            os.kill(pid, number)

    def stop(self, seconds):
        """The exit code after SIGTERM, or after SIGKILL once the time is up."""
        self.signal(signal.SIGTERM)
        try:
            return self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            self.signal(signal.SIGKILL)
            return self.process.wait()

    def exec(self, *command, check=True, **options):
        user, group = self.user.split(":")
        options = options if "input" in options else {"stdin": subprocess.DEVNULL, **options}
        return run("env", "-i", *self.env, shutil.which("nsenter"), "--target", self.pid(), "--net", "--mount",
                   "--uts", "--pid", "--root", "--wd", "--setuid", user, "--setgid", group, *command,
                   check=check, **options)


def volume(name, user=0, group=0, mode=0o755):
    path = WORK / "volumes" / name
    if not path.exists():
        path.mkdir(parents=True)
        os.chown(path, user, group)
        path.chmod(mode)
    return path
