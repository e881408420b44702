package loader

import (
	"bytes"
	"debug/elf"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/host/kmsg"
)

// A file NAME.module in the state directory marks a module as ours, because a module
// outlives this process.
const moduleMark = ".module"

func (l *Loader) removeLeftoverModules() {
	entries, _ := os.ReadDir(l.dir) // New has just opened it
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), moduleMark); ok {
			if err := l.removeModule(name); err != nil {
				l.log.Warn("cannot remove a module of the previous instance", "module", name, "err", err)
			}
		}
	}
}

func (l *Loader) removeModule(name string) error {
	if err := unix.DeleteModule(name, unix.O_NONBLOCK); err != nil && !errors.Is(err, unix.ENOENT) {
		return fmt.Errorf("remove module %s: %w", name, err)
	}
	return os.Remove(filepath.Join(l.dir, name+moduleMark))
}

// moduleInfo returns a module's name and the kernel release that it was built for. It rejects
// a module that would be permanent.
func moduleInfo(image []byte) (name, release string, err error) {
	f, err := elf.NewFile(bytes.NewReader(image))
	if err != nil || f.Section(".modinfo") == nil {
		return "", "", errors.New("the object is not a kernel module")
	}
	info, err := f.Section(".modinfo").Data()
	for entry := range strings.SplitSeq(string(info), "\x00") {
		switch key, value, _ := strings.Cut(entry, "="); key {
		case "name":
			name = value
		case "vermagic":
			release, _, _ = strings.Cut(value, " ")
		}
	}
	if err != nil || name == "" || strings.Contains(name, "/") {
		return "", "", errors.New("the module has no valid name")
	}
	symbols, _ := f.Symbols() // the kernel rejects a module without them
	has := func(name string) bool {
		return slices.ContainsFunc(symbols, func(s elf.Symbol) bool { return s.Name == name })
	}
	if has("init_module") && !has("cleanup_module") {
		return "", "", fmt.Errorf("module %s has no module_exit function, so it could never be unloaded", name)
	}
	return name, release, nil
}

func (p *probe) loadModule(def *guest.Module) error {
	image, err := def.Decode()
	if err != nil {
		return err
	}
	name, release, err := moduleInfo(image)
	if err != nil {
		return err
	}
	if release != p.l.identity.Kernel {
		return fmt.Errorf("module %s was built for Linux %s, but the guest runs %s", name, release, p.l.identity.Kernel)
	}
	err = p.followLog(func(e kmsg.Event) {
		// The kernel's remarks on the module begin with its name too.
		remark := strings.HasSuffix(e.Line, "taints kernel.") || strings.HasSuffix(e.Line, "tainting kernel")
		if text, ok := strings.CutPrefix(e.Line, name+": "); ok && !remark {
			p.report(p.severity, text)
		}
	})
	if err != nil {
		return err
	}
	var parameters []string
	for _, s := range def.Parameters {
		if key, value, _ := strings.Cut(s, "="); strings.Contains(value, " ") {
			s = key + `="` + value + `"`
		}
		parameters = append(parameters, s)
	}
	switch err := unix.InitModule(image, strings.Join(parameters, " ")); {
	case errors.Is(err, unix.EEXIST):
		return fmt.Errorf("a module %s is already loaded in the guest", name)
	case errors.Is(err, unix.ENOENT): // from the linker, or from the module's own register_kprobe
		return fmt.Errorf("module %s needs a symbol that the guest's kernel lacks; check its parameters, and dmesg there", name)
	case err != nil:
		return fmt.Errorf("the guest's kernel rejects module %s; see dmesg there: %w", name, err)
	}
	p.onUnload(func() error { return p.l.removeModule(name) })
	return os.WriteFile(filepath.Join(p.l.dir, name+moduleMark), nil, 0o600)
}
