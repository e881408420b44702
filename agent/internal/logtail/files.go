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

// fits reports whether a name fits a pattern with * and ?.
func fits(pattern, name string) bool {
	ok, _ := filepath.Match(strings.ReplaceAll(filename.Fold(pattern), "[", "[[]"), filename.Fold(name))
	return ok
}

func roleOf(pattern, name string, names []string) role {
	matches := func(name string) bool { return fits(pattern, name) }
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
func list(path string, cursors []Cursor) ([]*file, error) {
	if !filepath.IsAbs(path) {
		return nil, fmt.Errorf("%q is not an absolute path", path)
	}
	dirPattern, pattern := filepath.Split(path)
	base, below, err := directories(dirPattern)
	l := listing{base: base, err: err, sought: map[uint64]bool{}, followed: map[string]bool{}, listed: map[uint64]fs.FileInfo{}}
	for _, c := range cursors {
		if c.Inode != 0 {
			l.sought[c.Inode], l.followed[c.Name] = true, true
		}
	}
	var others []string
	for _, dir := range below {
		others = append(others, l.addDirectory(dir, pattern)...)
	}
	for i := 0; i < len(others) && len(l.sought) > 0; i++ {
		l.add(others[i], renamed)
	}
	if len(l.files) > maxFiles {
		return nil, fmt.Errorf("%s has %d current and rotated files; the limit is %d", path, len(l.files), maxFiles)
	}
	slices.SortFunc(l.files, func(a, b *file) int {
		return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(a.Modified, b.Modified), cmp.Compare(b.name, a.name))
	})
	return l.files, l.err
}

// listing collects files. Their names are relative to base.
type listing struct {
	base  string
	files []*file
	err   error
	// sought and followed have the inodes and names of the cursors.
	sought   map[uint64]bool
	followed map[string]bool
	listed   map[uint64]fs.FileInfo
}

// addDirectory returns the names of the other files, which may be renamed ones.
func (l *listing) addDirectory(dir, pattern string) (others []string) {
	entries, err := os.ReadDir(l.base + dir)
	if dir == "" || !errors.Is(err, fs.ErrNotExist) { // a matched directory may lack the rest of the path
		l.err = cmp.Or(l.err, err)
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	for _, name := range names {
		plain, compressed := strings.CutSuffix(name, ".gz")
		if _, unfinished := slices.BinarySearch(names, plain); compressed && unfinished {
			continue
		}
		if r := roleOf(pattern, name, names); r != renamed || l.followed[dir+name] {
			l.add(dir+name, r)
		} else {
			others = append(others, dir+name)
		}
	}
	return others
}

func (l *listing) add(name string, r role) {
	info, err := os.Stat(l.base + name)
	if r == current && err != nil && !errors.Is(err, fs.ErrNotExist) {
		l.err = cmp.Or(l.err, err)
	}
	if err != nil || !info.Mode().IsRegular() || r == renamed && !l.sought[inode(info)] {
		return
	}
	if other := l.listed[inode(info)]; inode(info) != 0 && other != nil && os.SameFile(other, info) { // links are read once
		return
	}
	f := &file{name: name, path: l.base + name, role: r, Stamp: Stamp{inode(info), info.Size(), info.ModTime().UnixNano()}}
	f.head = sync.OnceValues(func() ([]byte, error) { return f.read(0, fingerprintBytes) })
	l.files, l.listed[f.Inode] = append(l.files, f), info
	delete(l.sought, f.Inode)
}
