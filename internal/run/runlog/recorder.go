package runlog

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/futago"
)

const (
	// segmentBytes is the output in one file. Each file begins with the offsets of both streams.
	segmentBytes = 1 << 20
	// keptSegments is how many complete ones are kept of the start, and of the end.
	keptSegments  = Whole / 2 / segmentBytes
	segmentPrefix = "log-"
)

// Recorder writes a run's output to files in a directory, which it creates with the first byte. It never
// fails, because a command must not notice a full disk: what cannot be written leaves a gap.
// It is safe for concurrent use, and a nil one records nothing.
type Recorder struct {
	dir string
	// hasSpace says whether another segment may be written.
	hasSpace func(bytes int64) bool

	mu      sync.Mutex
	file    *os.File // nil after an error, until the next segment
	next    int      // the number of the next segment
	room    int      // in the current one
	offsets [2]uint64
	closed  bool
}

// NewRecorder returns a recorder for a directory. If hasSpace is nil, only a full disk ends a segment early.
func NewRecorder(dir string, hasSpace func(bytes int64) bool) *Recorder {
	return &Recorder{dir: dir, hasSpace: hasSpace}
}

// Add records the bytes at an offset of a stream, which is [futago.Stdout] or [futago.Stderr].
func (r *Recorder) Add(name string, offset uint64, data []byte) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	stream := 0
	if name == futago.Stderr {
		stream = 1
	}
	for len(data) > 0 && !r.closed {
		var frames []byte
		if r.room == 0 {
			r.beginSegment()
			frames = appendOffset(appendOffset(nil, 0, r.offsets[0]), 1, r.offsets[1])
		}
		if offset != r.offsets[stream] {
			frames = appendOffset(frames, stream, offset)
		}
		n := min(len(data), r.room, maxFrame)
		r.write(appendData(frames, stream, data[:n]))
		offset += uint64(n) //nolint:gosec // a length
		data, r.room, r.offsets[stream] = data[n:], r.room-n, offset
	}
}

func (r *Recorder) write(frames []byte) {
	if r.file == nil {
		return
	}
	if _, err := r.file.Write(frames); err != nil {
		r.endSegment()
	}
}

func (r *Recorder) beginSegment() {
	r.endSegment()
	obsolete := r.next - keptSegments - 1
	if obsolete >= keptSegments {
		_ = os.Remove(r.path(obsolete)) // it may never have been written
	}
	allowed := r.hasSpace == nil || r.hasSpace(segmentBytes)
	if allowed && r.next == 0 {
		_ = os.Mkdir(r.dir, 0o700) // it may exist
	}
	if allowed {
		r.file, _ = os.OpenFile(r.path(r.next), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	}
	r.next++
	r.room = segmentBytes
}

func (r *Recorder) endSegment() {
	if r.file != nil {
		_ = r.file.Close() // Pack drops an incomplete frame
		r.file = nil
	}
}

func (r *Recorder) path(segment int) string {
	return filepath.Join(r.dir, fmt.Sprintf("%s%012d", segmentPrefix, segment))
}

// Close ends the recording.
func (r *Recorder) Close() {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
	r.endSegment()
}

// Pack writes the log that was recorded in a directory. It returns [fs.ErrNotExist] if there is none.
func Pack(dir string, to io.Writer) error {
	entries, err := os.ReadDir(dir) // sorted
	if err != nil {
		return err
	}
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return !strings.HasPrefix(e.Name(), segmentPrefix) })
	if len(entries) == 0 {
		return fs.ErrNotExist
	}
	packed, buffer := gzip.NewWriter(to), new([maxFrame]byte)
	for _, e := range entries {
		if err := packSegment(filepath.Join(dir, e.Name()), packed, buffer); err != nil {
			return err
		}
	}
	return packed.Close()
}

// packSegment copies the frames of a file up to the first that is incomplete, as after a power cut.
func packSegment(path string, to io.Writer, buffer *[maxFrame]byte) error {
	file, err := os.Open(path) //nolint:gosec // a recorder's own file
	if err != nil {
		return err
	}
	defer file.Close()
	r := bufio.NewReader(file)
	var encoded []byte
	for {
		f, err := readFrame(r, buffer)
		_, unreadable := errors.AsType[*fs.PathError](err)
		zeroed := !f.isOffset && len(f.data) == 0
		switch {
		case unreadable:
			return err
		case err != nil || zeroed:
			return nil //nolint:nilerr // the next segment's offsets show the gap
		case f.isOffset:
			encoded = appendOffset(encoded[:0], f.stream, f.offset)
		default:
			encoded = appendData(encoded[:0], f.stream, f.data)
		}
		if _, err := to.Write(encoded); err != nil {
			return err
		}
	}
}
