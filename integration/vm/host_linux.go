package vm

import (
	"cmp"
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/test/tier"
)

// KernelDir is where integration/deps.sh unpacks Debian's kernel, in the module's directory.
const KernelDir = "build/kernel"

// defaultLimit is for a machine's whole life.
const defaultLimit = 10 * time.Minute

// Options of a machine.
type Options struct {
	// Run is the pattern of the tests.
	Run string
	// Files are copied into the machine: from its path there to the path here.
	Files map[string]string
	// Programs are copied with the libraries that they need, and stay at their place. They are
	// looked for below Roots first, where packages are unpacked, and then on this machine.
	Programs, Roots []string
	// Modules of the kernel, beside those that a lab needs.
	Modules []string
	// Limit is for the machine's whole life; ten minutes when 0.
	Limit time.Duration
	// Processors is one when 0. Only a whole cluster should have two: QEMU 7.2 can then hang
	// a kernel that patches its own code, as it does when a netfilter hook is added.
	Processors int
	// Env is for the tests: NAME=value without spaces.
	Env []string
	// Resets tells that the tests have the machine reset itself. Whatever else ends it, also the
	// end of the tests, is a failure.
	Resets bool
	// Console receives the machine's output as it is written. Without it, a verbose test logs
	// that output when the machine has stopped.
	Console io.Writer
}

// emulatedCPU omits features that are slow to emulate, such as AVX and fast string moves.
const emulatedCPU = "qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt,+aes,+pclmulqdq,+rdrand"

// resetting is what the kernel says when a process resets it at once.
const resetting = "sysrq: Resetting"

// Run runs tests of this binary, whose TestMain calls [Main], in a machine with
// two GiB, and fails t when one of them fails. It skips t where the
// emulator or the kernel is missing.
func Run(t *testing.T, o Options) {
	t.Helper()
	tier.Lab(t)
	qemu, err := exec.LookPath("qemu-system-x86_64")
	if err != nil {
		t.Skipf("%v; integration/deps.sh installs it", err)
	}
	k, err := findKernel()
	if errors.Is(err, os.ErrNotExist) {
		t.Skipf("%v; integration/deps.sh unpacks it", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	initrd := filepath.Join(dir, "initrd")
	init, err := static(t.Context(), dir)
	files := maps.Clone(o.Files)
	if files == nil {
		files = map[string]string{}
	}
	if err == nil {
		err = addPrograms(files, append(slices.Clone(o.Roots), "/"), o.Programs)
	}
	if err == nil {
		err = k.pack(initrd, init, files, o.Modules)
	}
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), cmp.Or(o.Limit, defaultLimit))
	defer cancel()
	line := append([]string{"console=ttyS0", "loglevel=3", "panic=-1", "rdinit=/init", "tsc=reliable", "mitigations=off"}, o.Env...)
	line = append(line, tier.GuestEnv()...)
	line = append(line, "--", "-test.v", "-test.run="+o.Run)
	processors := strconv.Itoa(cmp.Or(o.Processors, 1))
	machine := exec.CommandContext(ctx, qemu, "-accel", "tcg,thread=multi", "-cpu", emulatedCPU, "-smp", processors, "-m", "2048",
		"-display", "none", "-monitor", "none", "-serial", "stdio", "-no-reboot",
		"-kernel", k.image, "-initrd", initrd, "-append", strings.Join(line, " "))
	var out strings.Builder
	console := io.MultiWriter(&out, cmp.Or(o.Console, io.Discard))
	machine.Stdout, machine.Stderr = console, console
	err = machine.Run()
	said, want := out.String(), marker+"<nil>"
	if o.Resets {
		want = resetting
	}
	if err != nil || !strings.Contains(said, want) || o.Resets && strings.Contains(said, marker) {
		t.Errorf("no %q: %v\n%s", want, errors.Join(err, ctx.Err()), said)
	} else if testing.Verbose() && o.Console == nil {
		t.Log(said)
	}
}

// static returns this test binary, built anew in dir if it needs libraries, which the
// machine has not.
func static(ctx context.Context, dir string) (string, error) {
	const own = "/proc/self/exe"
	f, err := elf.Open(own)
	if err != nil {
		return "", err
	}
	defer f.Close()
	if f.Section(".interp") == nil {
		return own, nil
	}
	path := filepath.Join(dir, "init")
	cmd := exec.CommandContext(ctx, "go", "test", "-c", "-o", path, ".")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return path, nil
}
