package budget

import (
	"bytes"
	"io"
	"os"

	"github.com/futago/futago/httpapi/internal/slots"
)

// fileStep is how much of the disk a spool reserves at a time.
const fileStep = 4 << 20

// Disk is where long replies wait for their clients.
type Disk struct {
	Dir string
	// Spare returns the free space that nothing else needs. Without it, no reply goes to the disk.
	Spare func() int64
}

// spool keeps a reply from when it is written until its client has read it: the beginning in memory,
// and the rest in a file without a name. Both have a share for which no request waits.
type spool struct {
	disk           Disk
	memory, onDisk *claim

	head      bytes.Buffer
	file      *os.File
	fileBytes int64
}

func (b *Budget) newSpool(who slots.Caller) *spool {
	return &spool{disk: b.disk, memory: b.unsent.claim(who, 0, nil), onDisk: b.unsentOnDisk.claim(who, 0, nil)}
}

// add appends all of data, or reports false and appends nothing.
func (s *spool) add(data []byte) bool {
	const slack = 2 // of a growing buffer
	size := int64(s.head.Len() + len(data))
	isSmall := size <= piece // it takes no more than its connection
	if s.file == nil && (isSmall || s.memory.raiseWithinShare(slack*size)) {
		s.head.Write(data)
		return true
	}
	return s.reserveFile(s.fileBytes+int64(len(data))) && s.addToFile(data) == nil
}

func (s *spool) reserveFile(size int64) bool {
	if size <= s.onDisk.bytes {
		return true
	}
	size += fileStep
	hasSpace := s.disk.Spare != nil && s.disk.Spare() >= size-s.fileBytes
	return hasSpace && s.onDisk.raiseWithinShare(size)
}

func (s *spool) addToFile(data []byte) error {
	if s.file == nil {
		file, err := os.CreateTemp(s.disk.Dir, "reply")
		if err != nil {
			return err
		}
		s.file = file
		if err := os.Remove(file.Name()); err != nil {
			return err
		}
	}
	if _, err := s.file.WriteAt(data, s.fileBytes); err != nil {
		return err
	}
	s.fileBytes += int64(len(data))
	return nil
}

// writeTo writes all that was added.
func (s *spool) writeTo(w io.Writer) error {
	if _, err := s.head.WriteTo(w); err != nil || s.file == nil {
		return err
	}
	_, err := io.CopyN(w, io.NewSectionReader(s.file, 0, s.fileBytes), s.fileBytes)
	return err
}

// close returns its memory and its file. It accepts nil.
func (s *spool) close() {
	if s == nil {
		return
	}
	if s.file != nil {
		_ = s.file.Close() // its content is no longer needed
	}
	s.memory.release()
	s.onDisk.release()
}
