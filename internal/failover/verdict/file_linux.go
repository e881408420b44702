package verdict

import (
	"io"
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// maxCommands is how many commands of one resource are followed.
const maxCommands = 64

// codes are the bytes in the file. A command of one release may be read by the next.
var codes = map[State]byte{Checking: 'c', Passed: 'p', Failing: 'f', Paused: 'z'}

// precedence orders the states. A resource has the first one that any of its commands has,
// so that a good one hides no bad one.
var precedence = []State{Checking, Failed, Exited, Failing, Paused, Passed}

// Slot is one command's byte. The zero value discards what is set.
type Slot struct {
	file   *os.File
	offset int64
}

func lockOf(offset int64) *unix.Flock_t {
	return &unix.Flock_t{Type: unix.F_WRLCK, Start: offset, Len: 1}
}

// Claim announces a command to the resource that this process belongs to, if there is one.
// It ignores errors, because the command must monitor its server all the same.
func Claim() Slot {
	f, err := os.OpenFile(os.Getenv(Variable), os.O_WRONLY, 0)
	if err != nil {
		return Slot{}
	}
	for offset := range int64(maxCommands) {
		if unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, lockOf(offset)) == nil {
			slot := Slot{f, offset}
			slot.Set(Checking)
			return slot
		}
	}
	_ = f.Close()
	return Slot{}
}

// Set writes one of the states that a command has while it runs.
func (s Slot) Set(state State) {
	if s.file != nil {
		_, _ = s.file.WriteAt([]byte{codes[state]}, s.offset) // see Claim
	}
}

// Release marks the command as exited, as the end of its process does.
func (s Slot) Release() {
	if s.file != nil {
		_ = s.file.Close()
	}
}

// Read returns the state of the commands in a file.
func Read(path string) State {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxCommands))
	if err != nil {
		return ""
	}
	var found []State
	for offset, code := range content {
		lock := lockOf(int64(offset))
		runs := unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, lock) == nil && lock.Type != unix.F_UNLCK
		found = append(found, stateOf(code, runs))
	}
	for _, state := range precedence {
		if slices.Contains(found, state) {
			return state
		}
	}
	return ""
}

func stateOf(code byte, runs bool) State {
	for state, own := range codes {
		switch {
		case own != code:
		case runs:
			return state
		case state == Checking:
			return Failed
		default:
			return Exited
		}
	}
	return ""
}
