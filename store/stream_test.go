package store

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestStore_StreamDuringWrites(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	insert(t, s, 1, 20_000)
	write(t, s, Applied{Index: 20_001, Term: 1, NextEvent: 20_001}, func(tx *Tx) error {
		return tx.PutUser(futago.User{Name: "mai", Role: futago.RoleAdmin})
	})
	_, want := digestOf(t, s)
	path := filepath.Join(dir, "copy")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	var m Image
	var writer sync.WaitGroup
	err = s.Stream(t.Context(), func(got Image) (io.Writer, error) {
		m = got
		// Everything that is written from here on must not be in the copy.
		writer.Go(func() {
			for n := range uint64(20) {
				insert(t, s, 20_001+1000*n, 1000)
			}
		})
		writer.Wait()
		return f, nil
	})
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	if fi, err := os.Stat(path); err != nil || fi.Size() != m.Bytes {
		t.Errorf("the image says %d bytes: %v, %v", m.Bytes, fi, err)
	}
	if m.Applied.Index != 20_001 || m.Oldest != (Moment{1, row(1).At}) || m.Newest != (Moment{20_000, row(20_000).At}) ||
		len(m.Users) != 1 || m.Users[0].Name != "mai" {
		t.Errorf("the image says %+v", m)
	}
	if err := Check(t.Context(), path); err != nil {
		t.Fatal(err)
	}
	a, err := Adopt(t.Context(), Options{Path: path, ClusterID: "c2"}, nil)
	if err != nil || a != m.Applied {
		t.Fatalf("adopted %+v, %v", a, err)
	}
	if _, err := os.Stat(path + "-wal"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a WAL is left: %v", err)
	}
	_, err = Open(t.Context(), Options{Path: path, ClusterID: "c1"})
	wantCode(t, err, futago.CodeInvalid)
	c, err := Open(t.Context(), Options{Path: path, ClusterID: "c2"})
	if err != nil {
		t.Fatal(err)
	}
	if _, got := digestOf(t, c); got != want {
		t.Error("the copy holds other rows than the database did")
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	// The store itself went on.
	if a, _ := digestOf(t, s); a.NextEvent != 40_001 {
		t.Errorf("next event %d", a.NextEvent)
	}
}

func TestStore_StreamEndsWithItsContext(t *testing.T) {
	s := open(t, t.TempDir())
	insert(t, s, 1, 20_000)
	ctx, cancel := context.WithCancel(t.Context())
	var b bytes.Buffer
	err := s.Stream(ctx, func(Image) (io.Writer, error) { cancel(); return &b, nil })
	if !errors.Is(err, context.Canceled) {
		t.Errorf("error %v after %d bytes", err, b.Len())
	}
	err = s.Stream(t.Context(), func(Image) (io.Writer, error) { return nil, io.ErrClosedPipe })
	if !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("error %v", err)
	}
}

func TestAdopt_Refuses(t *testing.T) {
	path := filepath.Join(t.TempDir(), "text")
	if err := os.WriteFile(path, bytes.Repeat([]byte("no database "), 100), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := Adopt(t.Context(), Options{Path: path, ClusterID: "c2"}, nil)
	wantCode(t, err, futago.CodeCorrupt)
}

func BenchmarkStream(b *testing.B) {
	s := open(b, b.TempDir())
	for n := range uint64(20) {
		insert(b, s, 1+10_000*n, 10_000)
	}
	b.ResetTimer()
	cpu := cpuNS(b)
	for range b.N {
		err := s.Stream(b.Context(), func(m Image) (io.Writer, error) { b.SetBytes(m.Bytes); return io.Discard, nil })
		if err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(cpuNS(b)-cpu)/float64(b.N), "cpu-ns/op")
}
