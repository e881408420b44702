package vm

import (
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cavaliergopher/cpio"
)

// wanted are the modules that a lab needs; what they need comes with them.
var wanted = []string{"veth", "bridge", "nf_tables"}

// kernel is one with its modules by name.
type kernel struct {
	image   string
	modules map[string]string
}

// findKernel looks for [KernelDir] from the working directory upwards.
func findKernel() (kernel, error) {
	dir, err := os.Getwd()
	if err != nil {
		return kernel{}, err
	}
	for ; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil || dir == filepath.Dir(dir) {
			break
		}
	}
	dir = filepath.Join(dir, KernelDir)
	images, err := filepath.Glob(filepath.Join(dir, "boot/vmlinuz-*"))
	if err != nil || len(images) == 0 {
		return kernel{}, fmt.Errorf("a kernel in %s: %w", dir, os.ErrNotExist)
	}
	k := kernel{image: images[len(images)-1], modules: map[string]string{}}
	return k, filepath.WalkDir(filepath.Join(dir, "lib/modules"), func(path string, _ fs.DirEntry, err error) error {
		if name, ok := strings.CutSuffix(filepath.Base(path), ".ko"); ok {
			k.modules[strings.ReplaceAll(name, "-", "_")] = path
		}
		return err
	})
}

// order returns the paths of modules and of what they depend on, which comes first.
func (k kernel) order(names []string) (paths []string, err error) {
	seen := map[string]bool{}
	var visit func(name string) error
	visit = func(name string) error {
		if seen[name] || name == "" {
			return nil
		}
		seen[name] = true
		path, ok := k.modules[strings.ReplaceAll(name, "-", "_")]
		if !ok {
			return fmt.Errorf("the kernel has no module %s", name)
		}
		needs, err := dependencies(path)
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		for _, n := range needs {
			if err := visit(n); err != nil {
				return err
			}
		}
		paths = append(paths, path)
		return nil
	}
	for _, n := range names {
		if err := visit(n); err != nil {
			return nil, err
		}
	}
	return paths, nil
}

// dependencies reads what a module says of itself.
func dependencies(path string) ([]string, error) {
	f, err := elf.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	s := f.Section(".modinfo")
	if s == nil {
		return nil, fmt.Errorf("no section .modinfo")
	}
	info, err := s.Data()
	for entry := range strings.SplitSeq(string(info), "\x00") {
		if list, ok := strings.CutPrefix(entry, "depends="); ok {
			return strings.Split(list, ","), err
		}
	}
	return nil, err
}

// pack writes the machine's file system: its first process, modules, and files by their
// path there.
func (k kernel) pack(initrd, init string, files map[string]string, more []string) error {
	out, err := os.Create(initrd)
	if err != nil {
		return err
	}
	defer out.Close()
	w := cpio.NewWriter(out)
	modules, err := k.order(slices.Concat(wanted, more))
	if err != nil {
		return err
	}
	all := map[string]string{"/init": init}
	maps.Copy(all, files)
	var list strings.Builder
	for i, m := range modules {
		to := fmt.Sprintf("/%d.ko", i)
		all[to] = m
		fmt.Fprintln(&list, to)
	}
	made := map[string]bool{"/": true}
	for to, from := range all {
		if err := errors.Join(mkdir(w, filepath.Dir(to), made), add(w, to, from)); err != nil {
			return err
		}
	}
	if err := w.WriteHeader(&cpio.Header{Name: strings.TrimPrefix(modulesFile, "/"), Mode: cpio.TypeReg | 0o644, Size: int64(list.Len())}); err != nil {
		return err
	}
	if _, err := io.WriteString(w, list.String()); err != nil {
		return err
	}
	if err := w.Close(); err != nil {
		return err
	}
	return out.Close()
}

// mkdir adds a directory and those above it, which the kernel does not make by itself.
func mkdir(w *cpio.Writer, dir string, made map[string]bool) error {
	if made[dir] {
		return nil
	}
	made[dir] = true
	if err := mkdir(w, filepath.Dir(dir), made); err != nil {
		return err
	}
	return w.WriteHeader(&cpio.Header{Name: strings.TrimPrefix(dir, "/"), Mode: cpio.TypeDir | 0o755})
}

func add(w *cpio.Writer, to, from string) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return err
	}
	if err := w.WriteHeader(&cpio.Header{Name: strings.TrimPrefix(to, "/"), Mode: cpio.TypeReg | 0o755, Size: st.Size()}); err != nil {
		return err
	}
	_, err = io.Copy(w, f)
	return err
}
