package runlog

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// summary packs a recording, and lists its unbroken stretches as STREAM FROM+LENGTH.
func summary(t *testing.T, r *Recorder) string {
	t.Helper()
	r.Close()
	var packed bytes.Buffer
	if err := Pack(r.dir, &packed); err != nil {
		t.Fatal(err)
	}
	type stretch struct {
		stream       string
		from, length uint64
	}
	var list []stretch
	err := Read(&packed, func(p futago.OutputPart) error {
		n := len(list) - 1
		if n < 0 || list[n].stream != p.Stream || list[n].from+list[n].length != p.Offset {
			list = append(list, stretch{p.Stream, p.Offset, 0})
		}
		list[len(list)-1].length += uint64(len(p.Data))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var texts []string
	for _, s := range list {
		texts = append(texts, fmt.Sprintf("%s %d+%d", s.stream, s.from, s.length))
	}
	return strings.Join(texts, ", ")
}

func TestOrderOfStreams(t *testing.T) {
	r := NewRecorder(t.TempDir()+"/new", nil)
	r.Add(futago.Stdout, 0, []byte("one\n"))
	r.Add(futago.Stderr, 0, []byte("error\n"))
	r.Add(futago.Stdout, 4, []byte("two\n"))
	r.Add(futago.Stdout, 100, []byte("after a gap\n"))
	got, want := summary(t, r), "stdout 0+4, stderr 0+6, stdout 4+4, stdout 100+12"
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLongLogKeepsItsStartAndEnd(t *testing.T) {
	for size, want := range map[int]string{
		Whole:      "stdout 0+16777216",
		40<<20 + 5: "stdout 0+8388608, stdout 33554432+8388613",
	} {
		r := NewRecorder(t.TempDir(), nil)
		r.Add(futago.Stdout, 0, make([]byte, size))
		got := summary(t, r)
		if got != want {
			t.Errorf("%d bytes: got %s, want %s", size, got, want)
		}
	}
}

func TestLostSegmentsLeaveGaps(t *testing.T) {
	segments := 0
	r := NewRecorder(t.TempDir(), func(int64) bool { segments++; return segments != 2 })
	r.Add(futago.Stdout, 0, make([]byte, 3*segmentBytes+1))
	if err := os.Truncate(r.path(2), maxFrame+100); err != nil {
		t.Fatal(err)
	}
	got, want := summary(t, r), "stdout 0+1048576, stdout 2097152+65536, stdout 3145728+1"
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if err := Pack(t.TempDir(), io.Discard); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a recording: got %v", err)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(appendData(appendOffset(nil, 1, 7), 1, []byte("text")))
	f.Add([]byte{0xfc, 0xff, 0xff, 0x0f})
	f.Fuzz(func(t *testing.T, frames []byte) {
		var packed bytes.Buffer
		w, _ := gzip.NewWriterLevel(&packed, gzip.NoCompression)
		_, _ = w.Write(frames)
		_ = w.Close()
		size := 0
		_ = Read(&packed, func(p futago.OutputPart) error { size += len(p.Data); return nil })
		if size > len(frames) {
			t.Errorf("%d bytes of output in %d of frames", size, len(frames))
		}
	})
}
