package task

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// receive fetches what another node has sent. Each file takes its place when all of it is
// on the disk; until then, one of that name stays as it is.
func receive(ctx context.Context, t *futago.JobTransfer, e Env) error {
	if err := whole("directory", t.Directory); err != nil {
		return err
	}
	l, err := newLink(e)
	if err != nil {
		return err
	}
	buf := make([]byte, futago.MaxFilePart)
	b, err := l.get(ctx, listPart, buf)
	if err != nil {
		return err
	}
	var all list
	if err := json.Unmarshal(b, &all); err != nil {
		return fmt.Errorf("the list of the files is damaged: %w", err)
	}
	seen := map[string]bool{}
	for i := range all.Files {
		f := &all.Files[i]
		f.Name = cmp.Or(string(f.RawName), f.Name)
		if seen[f.Name] {
			return futago.Errorf(futago.CodeInvalid, "two files were sent under the name %q", f.Name).WithAction("upgrade the sending agent")
		}
		seen[f.Name] = true
		if err := f.check(); err != nil {
			return err
		}
	}
	// With that user's rights: he may have made a link of the directory.
	return e.As(t.User, func() error {
		if info, err := os.Stat(t.Directory); err != nil || !info.IsDir() {
			return futago.Errorf(futago.CodeNotFound, "there is no directory %s", t.Directory).WithAction("create it on this host, or mount what belongs there").Wrap(err)
		}
		for i := range all.Files {
			f := &all.Files[i]
			target := filepath.Join(t.Directory, f.Name)
			if err := l.fetch(ctx, f, target, t.Mode, buf); err != nil {
				return explain(fmt.Errorf("after %d of %d files: %w", i, len(all.Files), err), "file "+target+" cannot be written")
			}
			fmt.Fprintf(e.Stdout, "%s  %s\n", f.Sum, target)
		}
		return nil
	})
}

// fetch writes one file.
func (l *link) fetch(ctx context.Context, f *file, target, mode string, buf []byte) error {
	// Only the job may have a program run as its owner, and not the other host.
	perm, err := strconv.ParseUint(cmp.Or(mode, strconv.FormatUint(uint64(f.Mode&0o777), 8)), 8, 32)
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "mode %q is not valid", mode).WithAction("correct the job")
	}
	mask := fileMode(perm)
	return atomicfile.Fill(target, mask, func(w io.Writer) error {
		sum := sha256.New()
		for _, part := range f.Parts {
			data, err := l.get(ctx, part, buf)
			if err != nil {
				return err
			}
			sum.Write(data)
			if _, err := w.Write(data); err != nil {
				return err
			}
		}
		if got := hex.EncodeToString(sum.Sum(nil)); got != f.Sum {
			return futago.Errorf(futago.CodeCorrupt, "%s has the SHA-256 %s, and had %s when it was sent", f.Name, got, f.Sum).WithAction("start the transfer again")
		}
		if c, ok := w.(interface{ Chmod(mode fs.FileMode) error }); ok && mask != mask.Perm() {
			return c.Chmod(mask) // what is more than permissions goes when a file is written to
		}
		return nil
	})
}

// fileMode has the three bits beside the permissions where Go wants them.
func fileMode(bits uint64) fs.FileMode {
	m := fs.FileMode(bits).Perm()
	for bit, mode := range map[uint64]fs.FileMode{0o4000: fs.ModeSetuid, 0o2000: fs.ModeSetgid, 0o1000: fs.ModeSticky} {
		if bits&bit != 0 {
			m |= mode
		}
	}
	return m
}
