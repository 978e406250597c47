"""The arm64 programs on Debian's kernel, in an emulated machine without a network. See run.sh."""

import re
import shutil
from pathlib import Path

import harness

FILES = harness.BIN.with_name("arm64")


class Arm64(harness.TestCase):
    def unpack(self, package):
        folder = self.folder()
        harness.run(harness.ROOT / "packaging/static/apt.sh", "arm64", harness.ROOT / "build/static-arm64/apt",
                    "download", package, cwd=folder, timeout=600)
        harness.run("dpkg-deb", "--extract", *folder.glob("*.deb"), folder, timeout=600)
        return folder

    def kernel(self):
        (latest,) = self.unpack("linux-image-cloud-arm64").glob("*.deb")
        package = harness.run("dpkg-deb", "--field", latest, "Depends").out.split()[0]
        (image,) = self.unpack(package).glob("boot/vmlinuz-*")
        return image

    def initramfs(self):
        root, image = self.folder(), self.folder() / "initramfs"
        for folder in "bin", "dev", "etc", "proc", "run", "tmp":
            (root / folder).mkdir()
        (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        shutil.copy(Path(__file__).with_name("arm64_init.sh"), root / "init")
        shutil.copy(self.unpack("busybox-static") / "bin/busybox", root / "bin")
        for program in "bellwether", "bellwetherd", "only-one":
            shutil.copy(FILES / program, root / "bin")
        harness.run("sh", "-c", f"find . | cpio --create --format newc >{image}", cwd=root)
        return image

    def test_a_job_survives_a_kill(self):
        machine = harness.Process(
            ["qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a72", "-smp", 2, "-m", 512, "-nic", "none",
             "-nographic", "-no-reboot", "-kernel", self.kernel(), "-initrd", self.initramfs(),
             "-append", "console=ttyAMA0 quiet panic=-1"], self.folder() / "console")
        self.addCleanup(machine.close)
        self.addCleanup(lambda: print(machine.output()))
        machine.wait(600)
        said = machine.output()
        self.assertIn("machine: aarch64", said)
        self.assertIn("scheduled: ran", said)
        job = harness.Job("job", self.folder() / "journal")
        job.journal.write_text("".join(re.findall(r"journal: (.*\n)", said)))
        job.judge()
        *_, killed, following = job.acts()
        self.assertIn(f"killed: {killed.node}\n", said)
        self.assertNotEqual(following.node, killed.node)


if __name__ == "__main__":
    harness.main()
