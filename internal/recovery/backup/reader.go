package backup

import (
	"archive/tar"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Reader reads a backup. Errors about its content are CodeCorrupt, or
// CodeIncompatible for one that a newer version made.
type Reader struct {
	from     *source
	gzip     *gzip.Reader
	tar      *tar.Reader
	manifest Manifest
	keys     []byte
	sums     strings.Builder // what SHA256SUMS must say
}

// source remembers its own error, so that a failing disk or network is not taken
// for a damaged backup.
type source struct {
	r   io.Reader
	err error
}

func (s *source) Read(p []byte) (int, error) {
	n, err := s.r.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		s.err = err
	}
	return n, err
}

// NewReader reads the parts before the database.
func NewReader(r io.Reader) (*Reader, error) {
	b := &Reader{from: &source{r: r}}
	var err error
	if b.gzip, err = gzip.NewReader(b.from); err != nil {
		return nil, b.fault(err, "this is not a backup")
	}
	b.tar = tar.NewReader(b.gzip)
	head, err := b.part(manifestName)
	if err != nil {
		return nil, b.fault(err, "this is not a backup")
	}
	var f struct {
		Format int `json:"format"`
	}
	if err := json.Unmarshal(head, &f); err != nil || f.Format == 0 {
		return nil, b.fault(err, "this is not a backup")
	}
	if f.Format > Format {
		return nil, futago.Errorf(futago.CodeIncompatible, "the backup has layout %d, but this version supports up to %d", f.Format, Format).
			WithAction("use the Futago version that created it, or a newer one")
	}
	if err := json.Unmarshal(head, &b.manifest); err != nil {
		return nil, b.fault(err, "the backup's manifest is damaged")
	}
	if b.manifest.Keys {
		if b.keys, err = b.part(keysName); err != nil {
			return nil, b.fault(err, "the backup's keys are damaged")
		}
	}
	return b, nil
}

// fault tells damage from a source that failed. The latter's error comes as it is.
func (b *Reader) fault(err error, format string, args ...any) error {
	if b.from.err != nil {
		return b.from.err
	}
	return futago.Errorf(futago.CodeCorrupt, format, args...).WithAction("use another backup; nothing was changed").Wrap(err)
}

// next goes to the part with this name.
func (b *Reader) next(name string) (*tar.Header, error) {
	h, err := b.tar.Next()
	if err != nil {
		return nil, err
	}
	if h.Name != name || h.Typeflag != tar.TypeReg {
		return nil, fmt.Errorf("found %q where %s was expected", h.Name, name)
	}
	return h, nil
}

// part reads a small part.
func (b *Reader) part(name string) ([]byte, error) {
	h, err := b.next(name)
	if err != nil {
		return nil, err
	}
	if h.Size > maxPart {
		return nil, fmt.Errorf("%s has %d bytes", name, h.Size)
	}
	content, err := io.ReadAll(b.tar)
	sum := sha256.Sum256(content)
	b.sums.WriteString(sumLine(sum[:], name))
	return content, err
}

// Manifest says what the backup holds.
func (b *Reader) Manifest() Manifest { return b.manifest }

// Keys are the sealed keys for [OpenKeys]; nil when there are none.
func (b *Reader) Keys() []byte { return b.keys }

// Database copies the database to w. When it returns nil, the backup was read
// to its end and is whole; after an error, nothing of what w got may be used.
func (b *Reader) Database(w io.Writer) error {
	h, err := b.next(databaseName)
	if err != nil {
		return b.fault(err, "the backup is truncated or damaged")
	}
	if h.Size != b.manifest.DatabaseBytes {
		return b.fault(nil, "the backup's database has %d bytes, but its manifest lists %d", h.Size, b.manifest.DatabaseBytes)
	}
	sum := sha256.New()
	to := &sink{w: w}
	if _, err := io.Copy(io.MultiWriter(to, sum), b.tar); err != nil {
		if to.err != nil {
			return to.err
		}
		return b.fault(err, "the backup is truncated or damaged")
	}
	b.sums.WriteString(sumLine(sum.Sum(nil), databaseName))
	want := b.sums.String()
	got, err := b.part(sumsName)
	if err != nil {
		return b.fault(err, "the backup is truncated or damaged")
	}
	if string(got) != want {
		return b.fault(nil, "the backup fails its checksums")
	}
	if _, err := b.tar.Next(); err == nil {
		return b.fault(nil, "the backup has trailing data")
	} else if !errors.Is(err, io.EOF) {
		return b.fault(err, "the backup is truncated or damaged")
	}
	// Up to gzip's own end, whose checksum is looked at there.
	if _, err := io.Copy(io.Discard, b.gzip); err != nil {
		return b.fault(err, "the backup is truncated or damaged")
	}
	return nil
}

// sink remembers the error of the writer, which is not the backup's.
type sink struct {
	w   io.Writer
	err error
}

func (s *sink) Write(p []byte) (n int, err error) {
	n, s.err = s.w.Write(p)
	return n, s.err
}

// Verify reads a whole backup and returns its manifest.
func Verify(r io.Reader) (Manifest, error) {
	b, err := NewReader(r)
	if err != nil {
		return Manifest{}, err
	}
	return b.manifest, b.Database(io.Discard)
}
