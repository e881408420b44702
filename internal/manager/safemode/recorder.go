package safemode

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"sync"
)

// slotBytes fits an activity with the longest name.
const slotBytes = 256

// activity is work in progress on an object.
type activity struct {
	Object
	// Isolated says that few or no other suspects ran beside it.
	Isolated bool `json:"isolated,omitempty"`
}

// recorder keeps the activities in a file with one slot for each. It never syncs, because
// the page cache outlives a process. After a write error, safe mode can only find the task.
type recorder struct {
	mu    sync.Mutex
	file  *os.File
	slots map[activity]*slot
	free  []int64
}

type slot struct {
	offset int64
	users  int
}

func newRecorder(path string) (*recorder, error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600) //nolint:gosec // in the data directory
	if err != nil {
		return nil, err
	}
	return &recorder{file: f, slots: map[activity]*slot{}}, nil
}

func (r *recorder) enter(a activity) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.slots[a]
	if s == nil {
		s = &slot{offset: int64(len(r.slots)) * slotBytes}
		if n := len(r.free); n > 0 {
			s.offset, r.free = r.free[n-1], r.free[:n-1]
		}
		text, _ := json.Marshal(a) // strings always encode
		r.slots[a] = s
		r.write(s, text)
	}
	s.users++
}

func (r *recorder) leave(a activity) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.slots[a]
	s.users--
	if s.users == 0 {
		delete(r.slots, a)
		r.free = append(r.free, s.offset)
		r.write(s, nil)
	}
}

func (r *recorder) write(s *slot, text []byte) {
	line := bytes.Repeat([]byte{' '}, slotBytes)
	copy(line, text)
	line[slotBytes-1] = '\n'
	_, _ = r.file.WriteAt(line, s.offset)
}

// readRecord returns what an earlier process was working on, and whether it kept a record.
func readRecord(path string) (work []activity, found bool) {
	text, err := os.ReadFile(path) //nolint:gosec // in the data directory
	for line := range slices.Chunk(text, slotBytes) {
		var a activity
		if json.Unmarshal(line, &a) == nil && slices.Contains(tasks, a.Task) {
			work = append(work, a)
		}
	}
	return work, err == nil
}
