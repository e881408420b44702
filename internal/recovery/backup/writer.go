package backup

import (
	"archive/tar"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"
	"time"
)

// Writer writes a backup. What is written to it is the database, of exactly the
// size that the manifest says.
type Writer struct {
	tar  *tar.Writer
	gzip *gzip.Writer
	sum  hash.Hash // of the database so far
	sums strings.Builder
	at   time.Time
}

// NewWriter writes the parts before the database to w. keys is what [SealKeys]
// returned; nil leaves them out.
func NewWriter(w io.Writer, m Manifest, keys []byte) (*Writer, error) {
	m.Format, m.Keys = Format, keys != nil
	// The fastest level: the manager has other things to do, and the next ones gain
	// little on a database.
	z, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		return nil, err
	}
	b := &Writer{tar: tar.NewWriter(z), gzip: z, sum: sha256.New(), at: m.MadeAt}
	head, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return nil, err
	}
	if err := b.part(manifestName, append(head, '\n')); err != nil {
		return nil, err
	}
	if keys != nil {
		if err := b.part(keysName, keys); err != nil {
			return nil, err
		}
	}
	return b, b.header(databaseName, m.DatabaseBytes)
}

func (b *Writer) header(name string, size int64) error {
	return b.tar.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: size, ModTime: b.at})
}

// part writes a small part at once.
func (b *Writer) part(name string, content []byte) error {
	if err := b.header(name, int64(len(content))); err != nil {
		return err
	}
	sum := sha256.Sum256(content)
	b.sums.WriteString(sumLine(sum[:], name))
	_, err := b.tar.Write(content)
	return err
}

// Write implements [io.Writer] for the database.
func (b *Writer) Write(p []byte) (int, error) {
	n, err := b.tar.Write(p)
	b.sum.Write(p[:n])
	return n, err
}

// Close writes the checksums, which make the backup whole. It does not close the
// writer below. Without Close, what was written is a part that no reader takes
// for a backup.
func (b *Writer) Close() error {
	// Fails when the database has another size than was said.
	if err := b.tar.Flush(); err != nil {
		return fmt.Errorf("end the backup: %w", err)
	}
	b.sums.WriteString(sumLine(b.sum.Sum(nil), databaseName))
	text := b.sums.String()
	if err := b.header(sumsName, int64(len(text))); err != nil {
		return err
	}
	_, err := io.WriteString(b.tar, text)
	return errors.Join(err, b.tar.Close(), b.gzip.Close())
}
