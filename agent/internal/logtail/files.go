package logtail

import (
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/agent/internal/filename"
)

// maxFiles includes rotated files.
const maxFiles = 1000

type role int

const (
	rotated role = iota // named like a rotation of a current file
	renamed             // has a known inode under any other name
	current
)

type file struct {
	name, path string
	Stamp
	role   role
	form   form
	cursor *Cursor
	head   func() ([]byte, error)
}

func (f *file) compressed() bool { return strings.HasSuffix(f.name, ".gz") }

// read returns up to n bytes of content. The error is fs.ErrNotExist if another file has the name now.
func (f *file) read(offset int64, n int) ([]byte, error) {
	in, err := open(f.path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	if info, err := in.Stat(); err != nil || inode(info) != f.Inode {
		return nil, cmp.Or(err, fs.ErrNotExist)
	}
	if !f.compressed() {
		return io.ReadAll(io.NewSectionReader(in, offset, int64(n)))
	}
	z, err := gzip.NewReader(in)
	if err != nil {
		return nil, err
	}
	if _, err := io.CopyN(io.Discard, z, offset); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(z, int64(n)))
}

var (
	rotationSuffix = regexp.MustCompile(`([._-][0-9][0-9._-]*|\.old)?(\.gz)?$`)
	otherArchive   = regexp.MustCompile(`\.(xz|bz2|zst|zip|lz4)$`)
)

func roleOf(pattern, name string, names []string) role {
	matches := func(name string) bool {
		ok, _ := filepath.Match(strings.ReplaceAll(filename.Fold(pattern), "[", "[[]"), filename.Fold(name))
		return ok
	}
	for i := rotationSuffix.FindStringIndex(name)[0]; i < len(name); i++ {
		if strings.ContainsRune("._-", rune(name[i])) && matches(name[:i]) {
			// With a pattern like app*, a dated file is current unless the undated one exists.
			if _, exists := slices.BinarySearch(names, name[:i]); exists || !matches(name) || strings.HasSuffix(name, ".gz") {
				return rotated
			}
		}
	}
	if matches(name) && !otherArchive.MatchString(name) {
		return current
	}
	return renamed
}

// list returns the files that may have records, oldest first. With an error, some may be missing.
func list(path string, cursors []Cursor) (files []*file, _ error) {
	if !filepath.IsAbs(path) {
		return nil, fmt.Errorf("%q is not an absolute path", path)
	}
	dir, pattern := filepath.Split(path)
	entries, err := os.ReadDir(dir)
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	sought, followed, listed := map[uint64]bool{}, map[string]bool{}, map[uint64]bool{}
	for _, c := range cursors {
		if c.Inode != 0 {
			sought[c.Inode], followed[c.Name] = true, true
		}
	}
	add := func(name string, r role) {
		info, failed := os.Stat(dir + name)
		if r == current && failed != nil && !errors.Is(failed, fs.ErrNotExist) {
			err = cmp.Or(err, failed)
		}
		if failed != nil || !info.Mode().IsRegular() || r == renamed && !sought[inode(info)] || listed[inode(info)] {
			return
		}
		f := &file{name: name, path: dir + name, role: r, Stamp: Stamp{inode(info), info.Size(), info.ModTime().UnixNano()}}
		f.head = sync.OnceValues(func() ([]byte, error) { return f.read(0, fingerprintBytes) })
		files, listed[f.Inode] = append(files, f), f.Inode != 0 // links are read once
		delete(sought, f.Inode)
	}
	var others []string
	for _, name := range names {
		plain, compressed := strings.CutSuffix(name, ".gz")
		if _, unfinished := slices.BinarySearch(names, plain); compressed && unfinished {
			continue
		}
		if r := roleOf(pattern, name, names); r != renamed || followed[name] {
			add(name, r)
		} else {
			others = append(others, name)
		}
	}
	for i := 0; i < len(others) && len(sought) > 0; i++ {
		add(others[i], renamed)
	}
	if len(files) > maxFiles {
		return nil, fmt.Errorf("%s has %d current and rotated files; the limit is %d", path, len(files), maxFiles)
	}
	slices.SortFunc(files, func(a, b *file) int {
		return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(a.Modified, b.Modified), cmp.Compare(b.name, a.name))
	})
	return files, err
}
