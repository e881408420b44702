package output

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
)

// Whatever is written in whatever pieces, the end of it is kept, the files stay small, and
// who reads in time misses nothing.
func TestStream(t *testing.T) {
	parent, n := t.TempDir(), 0
	rapid.Check(t, func(t *rapid.T) {
		n++
		dir := filepath.Join(parent, strconv.Itoa(n))
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		keepTail := rapid.IntRange(0, 20).Draw(t, "tail")
		keepFiles := rapid.Int64Range(1, 30).Draw(t, "files")
		s := NewStream(dir, futago.Stdout, keepTail, keepFiles)
		var all, read []byte
		for _, n := range rapid.SliceOfN(rapid.IntRange(0, 70), 0, 20).Draw(t, "pieces") {
			p := make([]byte, n)
			for i := range p {
				p[i] = byte(len(all) + i)
			}
			if got, err := s.Write(p); got != n || err != nil {
				t.Fatal(got, err)
			}
			all = append(all, p...)
			if rapid.Bool().Draw(t, "read") {
				read = follow(t, dir, all, read)
			}
		}
		var size int64
		files, err := os.ReadDir(dir)
		if err != nil || len(files) > 2 {
			t.Fatalf("%d files, %v", len(files), err)
		}
		for _, f := range files {
			info, err := f.Info()
			if err != nil {
				t.Fatal(err)
			}
			size += info.Size()
		}
		if size > 2*keepFiles || size < min(keepFiles, int64(len(all))) {
			t.Fatalf("%d bytes in files that keep %d of %d", size, keepFiles, len(all))
		}
		want := all[max(0, len(all)-keepTail):]
		if left := Left(dir, futago.Stdout, min(keepTail, int(keepFiles))); left.Size != uint64(len(all)) || !bytes.HasSuffix(want, left.Tail) {
			t.Fatalf("left: %+v of %v", left, want)
		}
		if o := s.End(); o.Size != uint64(len(all)) || !bytes.Equal(o.Tail, want) {
			t.Fatalf("%+v, want %v of %d", o, want, len(all))
		}
		follow(t, dir, all, read)
	})
}

// follow reads what is new. What it gets is right, and a gap is as long as it says.
func follow(t *rapid.T, dir string, all, read []byte) []byte {
	for {
		data, at, err := Read(dir, futago.Stdout, uint64(len(read)), 7)
		if err != nil {
			t.Fatal(err)
		}
		if len(data) == 0 {
			if len(read) != len(all) {
				t.Fatalf("nothing after %d of %d bytes", len(read), len(all))
			}
			return read
		}
		if at < uint64(len(read)) || !bytes.Equal(data, all[at:at+uint64(len(data))]) {
			t.Fatalf("%v at %d", data, at)
		}
		read = all[:at+uint64(len(data))]
	}
}
