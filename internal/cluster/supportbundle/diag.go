// Package supportbundle makes the archive that explains a cluster to its operator and to
// those who help him: text files about each host, in a compressed tar archive of
// bounded size. Whoever adds a source keeps secrets out of it.
package supportbundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"path"
	"time"
)

// Bounds of an archive.
const (
	maxFile  = 16 << 20 // bytes of one file; the rest of it is left out
	maxFiles = 64       // taken over from another archive
)

// Source is one file. An error of Write goes into the file, for a part that
// cannot be had must not keep the others away.
type Source struct {
	Name  string
	Write func(w io.Writer) error
}

// Text is a source that is there already.
func Text(name, text string) Source {
	return Source{name, func(w io.Writer) error { _, err := io.WriteString(w, text); return err }}
}

// Archive is being written. Its errors are those of the writer below.
type Archive struct {
	tar  *tar.Writer
	gzip *gzip.Writer
	at   time.Time
}

// New begins an archive; at stands in it as the files' time.
func New(w io.Writer, at time.Time) *Archive {
	z := gzip.NewWriter(w)
	return &Archive{tar: tar.NewWriter(z), gzip: z, at: at}
}

// Add writes the sources into a folder, "" for none.
func (a *Archive) Add(folder string, sources ...Source) error {
	for _, s := range sources {
		b := &bounded{}
		if err := s.Write(b); err != nil && !errors.Is(err, errFull) {
			fmt.Fprintf(&b.buf, "\n[not complete: %v]\n", err)
		}
		if err := a.put(path.Join(folder, s.Name), b.buf.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// Merge puts the files of another archive into a folder. What is wrong with that
// archive is written down there.
func (a *Archive) Merge(folder string, r io.Reader) error {
	from, err := gzip.NewReader(r)
	if err != nil {
		return a.Add(folder, Text("missing.txt", err.Error()+"\n"))
	}
	t := tar.NewReader(from)
	for range maxFiles {
		h, err := t.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return a.Add(folder, Text("missing.txt", err.Error()+"\n"))
		}
		// Rooted, so that a name cannot lead out of the folder.
		if err := a.Add(folder, Source{path.Clean("/" + h.Name), func(w io.Writer) error { _, err := io.Copy(w, t); return err }}); err != nil {
			return err
		}
	}
	return nil
}

func (a *Archive) put(name string, content []byte) error {
	if err := a.tar.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(content)), ModTime: a.at}); err != nil {
		return err
	}
	_, err := a.tar.Write(content)
	return err
}

// Close ends the archive, not the writer below.
func (a *Archive) Close() error { return errors.Join(a.tar.Close(), a.gzip.Close()) }

// bounded takes maxFile bytes. The buffer is not embedded: its other methods know
// no bound.
type bounded struct{ buf bytes.Buffer }

var errFull = errors.New("the file has reached its size limit")

func (b *bounded) Write(p []byte) (int, error) {
	if room := maxFile - b.buf.Len(); len(p) > room {
		if room >= 0 {
			b.buf.Write(p[:room])
			b.buf.WriteString("\n[the rest is left out]\n")
		}
		return 0, errFull
	}
	return b.buf.Write(p)
}
