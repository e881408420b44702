package logtail

import (
	"bytes"
	"math"
	"slices"
	"time"
)

const fingerprintBytes = 256

// Stamp changes whenever a file does.
type Stamp struct {
	Inode    uint64 `json:"inode"`
	Size     int64  `json:"size"`
	Modified int64  `json:"modified"`
}

// Cursor is a position in some content, whichever file holds that now.
type Cursor struct {
	Name string `json:"name"`
	Stamp
	Offset int64 `json:"offset"`
	// Head and Tail are the first and last bytes before the offset.
	Head []byte `json:"head"`
	Tail []byte `json:"tail"`
	// Skip says that the offset is inside an oversized record, Done that it is at the end.
	Skip bool `json:"skip,omitempty"`
	Done bool `json:"done,omitempty"`
	// Grown is when the stamp last changed, and Missing since when no file has the content.
	Grown   time.Time `json:"grown,omitzero"`
	Missing time.Time `json:"missing,omitzero"`
}

func (c *Cursor) consume(data []byte) {
	if c.Offset == int64(len(c.Head)) {
		c.Head = slices.Concat(c.Head, data[:min(len(data), fingerprintBytes-len(c.Head))])
	}
	c.Tail = slices.Concat(c.Tail, data[max(0, len(data)-fingerprintBytes):])
	c.Tail = c.Tail[max(0, len(c.Tail)-fingerprintBytes):]
	c.Offset += int64(len(data))
}

// end returns a cursor that skips what the file contains.
func (f *file) end() *Cursor {
	head, err := f.head()
	c := &Cursor{Stamp: f.Stamp, Offset: math.MaxInt64 / 2, Head: head, Done: err == nil}
	if !f.compressed() {
		size := min(f.Size, fingerprintBytes)
		c.Offset, c.Head = f.Size, head[:min(int(size), len(head))]
		c.Tail, _ = f.read(f.Size-size, int(size)) // the next read reports an error
	}
	return c
}

// holds reports whether the file has the content that the cursor has passed.
func (f *file) holds(c *Cursor) (bool, error) {
	head, err := f.head()
	if err != nil || !bytes.HasPrefix(head, c.Head) || !f.compressed() && f.Size < c.Offset {
		return false, err
	}
	tail, err := f.read(c.Offset-int64(len(c.Tail)), len(c.Tail))
	return err == nil && bytes.Equal(tail, c.Tail), err
}

// copies reports whether the file is a copy of a current one that has not been truncated yet.
func (f *file) copies(files []*file) bool {
	head, _ := f.head()
	alike := func(other []byte) bool {
		return len(other) > 0 && (bytes.HasPrefix(head, other) || bytes.HasPrefix(other, head))
	}
	return len(head) == 0 || slices.ContainsFunc(files, func(other *file) bool {
		if other.role != current {
			return false
		}
		now, _ := other.head()
		return alike(now) || other.cursor != nil && alike(other.cursor.Head)
	})
}

// identify gives files their cursors, and returns the cursors that are left over.
func identify(files []*file, cursors []Cursor) []Cursor {
	unchanged := func(f *file, c *Cursor) bool { return f.Stamp == c.Stamp && (c.Inode != 0 || f.name == c.Name) }
	// A short fingerprint may also fit what was written after a truncation.
	distinct := func(c *Cursor) bool { return c.Missing.IsZero() || len(c.Head) == fingerprintBytes }
	sameFile := func(f *file, c *Cursor) bool {
		if f.Inode != c.Inode || !distinct(c) || f.name != c.Name && (c.Inode == 0 || c.Offset == 0) {
			return false
		}
		holds, err := f.holds(c)
		return holds || err != nil
	}
	moved := func(f *file, c *Cursor) bool {
		if len(c.Head) == 0 || f.role == renamed || f.role == current && !distinct(c) {
			return false
		}
		holds, _ := f.holds(c)
		return holds
	}
	// Lines that were read between the copy and the truncation are not in the copy.
	shortCopy := func(f *file, c *Cursor) bool {
		if f.role != rotated || len(c.Head) == 0 || !f.compressed() && f.Size >= c.Offset {
			return false
		}
		head, _ := f.head()
		if len(head) == 0 || !bytes.HasPrefix(c.Head, head) {
			return false
		}
		*c = *f.end()
		return true
	}
	cursors = slices.Clone(cursors)
	for _, fits := range []func(*file, *Cursor) bool{unchanged, sameFile, moved, shortCopy} {
		cursors = slices.DeleteFunc(cursors, func(c Cursor) bool {
			i := slices.IndexFunc(files, func(f *file) bool { return f.cursor == nil && fits(f, &c) })
			if i >= 0 {
				files[i].cursor = &c
			}
			return i >= 0
		})
	}
	return cursors
}
