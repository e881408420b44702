package task

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"runtime"
	"slices"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
)

// send hands the files that fit a path to the managers. When it returns nil, both managers
// have them, or the only one that works.
func send(ctx context.Context, t *futago.JobTransfer, e Env) error {
	if err := whole("path", t.Path); err != nil {
		return err
	}
	p := newPattern(t.Path, e)
	found, err := p.files()
	if err != nil {
		return explain(err, "the files cannot be checked")
	}
	if len(found) == 0 {
		return futago.Errorf(futago.CodeNotFound, "there is no file %s", t.Path).WithAction("check the step that creates it, then restart the job")
	}
	l, err := newLink(e)
	if err != nil {
		return err
	}
	s := sender{link: l, buf: make([]byte, futago.MaxFilePart)}
	names := slices.Sorted(maps.Keys(found))
	for _, name := range names { // what cannot be sent is told before much is
		if !found[name].Mode().IsRegular() { // some would never end, or not even open
			return futago.Errorf(futago.CodeInvalid, "%s is not a regular file", p.Dir+name).WithAction("leave it out of the path")
		}
		if err := p.with(name, func(*os.File) error { return nil }); err != nil {
			return err
		}
		s.whole += found[name].Size()
	}
	for _, name := range names {
		if err := p.with(name, func(f *os.File) error { return s.file(ctx, name, f) }); err != nil {
			return err
		}
		fmt.Fprintf(e.Stdout, "%s  %s\n", s.list.Files[len(s.list.Files)-1].Sum, p.Dir+name)
	}
	b, err := json.Marshal(s.list)
	if err == nil && len(b) > futago.MaxFilePart {
		err = futago.Errorf(futago.CodeInvalid, "%d files of %d bytes exceed the transfer limit", len(found), s.whole).WithAction("split the transfer, or pack the files")
	}
	if err != nil {
		return err
	}
	return s.put(ctx, listPart, b)
}

// with opens a file that fits, for f.
func (p *pattern) with(name string, f func(*os.File) error) error {
	file, err := p.open(name)
	if err == nil {
		err = errors.Join(f(file), file.Close())
	}
	return explain(err, "file "+p.Dir+name+" cannot be read")
}

// open opens a file that fits. Who may write to a directory could put a link there that
// leads to what only the agent can read; so where names are not given in full, links count
// only if they stay in the directory.
func (p *pattern) open(name string) (*os.File, error) {
	if !p.Several {
		return os.Open(p.Dir + name)
	}
	dir, err := os.OpenRoot(p.Dir)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	f, err := dir.Open(name)
	if info, lerr := dir.Lstat(name); err != nil && lerr == nil && info.Mode()&fs.ModeSymlink != 0 {
		err = futago.Errorf(futago.CodeForbidden, "%s is a symbolic link that points outside its directory", name).WithAction("remove it, or send it by its full name")
	}
	return f, err
}

// sender sends one file after another.
type sender struct {
	*link
	list  list
	whole int64 // bytes of all
	buf   []byte
}

func (s *sender) put(ctx context.Context, part string, data []byte) error {
	return s.Put(ctx, fmt.Sprintf("%s?whole=%d", partPath(s.e.Run, part), s.whole), data, s.again)
}

// file sends a file as it is now: what is written behind its end meanwhile is left out.
func (s *sender) file(ctx context.Context, name string, f *os.File) error {
	before, err := f.Stat()
	if err != nil {
		return err
	}
	out := file{Name: name, Size: before.Size(), Mode: sourceMode(before.Mode(), runtime.GOOS)}
	if !utf8.ValidString(name) {
		out.Name, out.RawName = "", []byte(name)
	}
	sum := sha256.New()
	for left := out.Size; left > 0; {
		data := s.buf[:min(left, int64(len(s.buf)))]
		if _, err := io.ReadFull(f, data); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return changed(name)
		} else if err != nil {
			return err
		}
		one := sha256.Sum256(data)
		part := hex.EncodeToString(one[:])
		if err := s.put(ctx, part, data); err != nil {
			return err
		}
		sum.Write(data)
		out.Parts = append(out.Parts, part)
		left -= int64(len(data))
	}
	after, err := f.Stat()
	if err != nil {
		return err
	}
	if overwritten(before, after) {
		return changed(name)
	}
	out.Sum = hex.EncodeToString(sum.Sum(nil))
	s.list.Files = append(s.list.Files, out)
	return nil
}

// overwritten reports whether a file has changed otherwise than by growing.
func overwritten(before, after fs.FileInfo) bool {
	return after.Size() < before.Size() || after.Size() == before.Size() && !after.ModTime().Equal(before.ModTime())
}

func changed(name string) error {
	return futago.Errorf(futago.CodeConflict, "%s was modified while it was read", name).
		WithAction("have a file job wait until it has settled, and start the transfer after that")
}
