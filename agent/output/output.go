// Package output takes in what a command writes, however much that is, and keeps a little:
// the end of it in memory, for the result, and a longer piece in files, for those who
// follow the command and for when its holder is killed.
package output

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/futago/futago/internal/futago"
)

// Stream takes in one stream of a run. It is an [io.Writer] that never fails: a command
// must not notice that a disk is full. It is safe for concurrent use.
type Stream struct {
	dir, name string
	keepTail  int
	keepFiles int64

	mu   sync.Mutex // guards what follows
	size uint64
	tail []byte // at most twice what is kept
	file *os.File
	room int64 // left in file
	over bool
}

// NewStream keeps the last keepTail bytes in memory, and at least as many as keepFiles in
// two files at the most in dir.
func NewStream(dir, name string, keepTail int, keepFiles int64) *Stream {
	return &Stream{dir: dir, name: name, keepTail: keepTail, keepFiles: keepFiles}
}

// Write implements [io.Writer].
func (s *Stream) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.over {
		return len(p), nil
	}
	for rest := p; len(rest) > 0; {
		if s.room <= 0 {
			s.turn()
		}
		n := min(int64(len(rest)), s.room)
		if s.file != nil {
			if _, err := s.file.Write(rest[:n]); err != nil {
				s.drop() // those who follow see a gap
			}
		}
		rest, s.room, s.size = rest[n:], s.room-n, s.size+uint64(n)
	}
	s.tail = append(s.tail, p[max(0, len(p)-s.keepTail):]...)
	if len(s.tail) > 2*s.keepTail {
		s.tail = slices.Delete(s.tail, 0, len(s.tail)-s.keepTail)
	}
	return len(p), nil
}

// turn begins a new file, and leaves the last one as the only other.
func (s *Stream) turn() {
	s.drop()
	s.room = max(s.keepFiles, 1)
	old, _ := pieces(s.dir, s.name)
	for _, p := range old[:max(0, len(old)-1)] {
		_ = os.Remove(p.path) // or the next time, when a reader has it open
	}
	if s.keepFiles > 0 {
		s.file, _ = os.OpenFile(filepath.Join(s.dir, fmt.Sprintf("%s.%d", s.name, s.size)), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	}
}

func (s *Stream) drop() {
	if s.file != nil {
		_ = s.file.Close()
		s.file = nil
	}
}

// End returns what has become of the stream up to now. What comes later is passed over.
func (s *Stream) End() futago.Output {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.over = true
	s.drop()
	return futago.Output{Size: s.size, Tail: slices.Clone(s.tail[max(0, len(s.tail)-s.keepTail):])}
}

// piece is a file with a part of a stream.
type piece struct {
	path string
	from uint64
}

// pieces returns the files of a stream in their order.
func pieces(dir, name string) (all []piece, err error) {
	files, err := os.ReadDir(dir)
	for _, f := range files {
		at, ok := strings.CutPrefix(f.Name(), name+".")
		if from, err := strconv.ParseUint(at, 10, 64); ok && err == nil {
			all = append(all, piece{filepath.Join(dir, f.Name()), from})
		}
	}
	slices.SortFunc(all, func(a, b piece) int { return cmp.Compare(a.from, b.from) })
	return all, err
}

// Read reads on in the files of a stream, at most limit bytes. It returns where the data
// stands in the stream: later than asked for when it has gone since. Without data there is
// nothing new yet.
func Read(dir, name string, from uint64, limit int) (data []byte, at uint64, err error) {
	all, err := pieces(dir, name)
	if err != nil {
		return nil, from, err
	}
	buf := make([]byte, limit)
	for _, p := range all {
		at = max(from, p.from)
		n, err := readAt(p.path, buf, int64(at-p.from))
		if errors.Is(err, fs.ErrNotExist) { // replaced just now
			continue
		}
		if n > 0 || err != nil {
			return buf[:n], at, err
		}
	}
	return nil, from, nil
}

func readAt(path string, buf []byte, at int64) (int, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	n, err := f.ReadAt(buf, at)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return n, err
}

// Left returns what the files tell of a stream whose holder was killed.
func Left(dir, name string, keepTail int) (o futago.Output) {
	all, err := pieces(dir, name)
	if err != nil {
		return o
	}
	for _, p := range all {
		info, err := os.Stat(p.path)
		if err != nil {
			continue
		}
		o.Size = p.from + uint64(info.Size())
	}
	from := o.Size - min(o.Size, uint64(keepTail))
	for from < o.Size {
		b, at, err := Read(dir, name, from, int(o.Size-from))
		if err != nil || len(b) == 0 {
			break
		}
		o.Tail, from = append(o.Tail, b...), at+uint64(len(b))
	}
	return o
}
