package litedb

import (
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"slices"
)

// reclaimPages is both the size of one step and the number of free pages that are kept
// for the next writes.
const reclaimPages = 256

// Shrinkable adds incremental vacuuming to the pragmas if the file does not exist yet.
// SQLite can only add it to an existing file by copying all of it.
func Shrinkable(path string, pragmas []string) []string {
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		return append(slices.Clone(pragmas), "auto_vacuum(INCREMENTAL)")
	}
	return pragmas
}

// Reclaimer returns the free pages of a database in WAL mode to the file system.
type Reclaimer struct {
	file        *os.File
	punched     map[uint32]uint32 // checksum of each freelist trunk page whose leaves are holes
	settled     int64             // free pages when there was last nothing to do
	unsupported bool
}

// Close must follow that of all connections: closing any descriptor of a file drops the
// process's locks on it.
func (r *Reclaimer) Close() error {
	if r.file == nil {
		return nil
	}
	return r.file.Close()
}

// Step does a bounded amount of work. c must be the database's only writer, and outside
// a transaction.
func (r *Reclaimer) Step(ctx context.Context, c *Conn) (more bool, err error) {
	var free, vacuum, size int64
	_, err = c.One(ctx, func(row Row) error {
		free, vacuum, size = row.Int(0), row.Int(1), row.Int(2)
		return nil
	}, "SELECT * FROM pragma_freelist_count, pragma_auto_vacuum, pragma_page_size")
	r.settled = min(r.settled, free)
	if err != nil || r.unsupported || free < r.settled+reclaimPages {
		return false, err
	}
	if vacuum != 0 {
		return true, c.Query(ctx, func(Row) error { return nil }, "PRAGMA incremental_vacuum(256)")
	}
	// After a complete checkpoint the file is durable and current, and no reader has an
	// older snapshot in which a free page is still in use.
	complete := false
	_, err = c.One(ctx, func(row Row) error {
		complete = row.Int(0) == 0 && row.Int(1) == row.Int(2)
		return nil
	}, "PRAGMA wal_checkpoint(PASSIVE)")
	if err != nil || !complete {
		return false, err
	}
	if r.file == nil {
		if r.file, err = os.OpenFile(c.path, os.O_RDWR, 0); err != nil {
			return false, err
		}
		r.punched = map[uint32]uint32{}
	}
	if more, err = r.punchNext(size, free); err == nil && !more {
		r.settled = free
	}
	r.unsupported = errors.Is(err, errors.ErrUnsupported)
	return more, err
}

// punchNext deallocates the leaves of one freelist trunk page. Leaves carry no
// information. A trunk holds the next trunk's number, a count and the leaves' numbers.
func (r *Reclaimer) punchNext(size, free int64) (more bool, err error) {
	page := make([]byte, size)
	word := func(i int64) uint32 { return binary.BigEndian.Uint32(page[4*i:]) }
	if _, err := r.file.ReadAt(page, 0); err != nil {
		return false, err
	}
	const pageCountWord, firstTrunkWord = 7, 8 // in the file header
	pages := word(pageCountWord)
	damaged := Corrupt(r.file.Name(), "the list of free pages in %s is damaged", r.file.Name())
	for trunk := word(firstTrunkWord); trunk != 0; trunk = word(0) {
		if _, err := r.file.ReadAt(page, int64(trunk-1)*size); err != nil {
			return false, err
		}
		n := int64(word(1))
		free -= n + 1
		if free < 0 || n > size/4-2 {
			return false, damaged
		}
		sum := crc32.ChecksumIEEE(page)
		if r.punched[trunk] == sum {
			continue
		}
		leaves := make([]uint32, n)
		for i := range n {
			leaves[i] = word(2 + i)
			if leaves[i] < 2 || leaves[i] > pages {
				return false, damaged
			}
		}
		if err := r.punch(leaves, size); err != nil {
			return false, err
		}
		r.punched[trunk] = sum
		return true, nil
	}
	return false, nil
}

func (r *Reclaimer) punch(pages []uint32, size int64) error {
	slices.Sort(pages)
	for len(pages) > 0 {
		n := 1
		for n < len(pages) && pages[n] == pages[n-1]+1 {
			n++
		}
		if err := punchHole(r.file, int64(pages[0]-1)*size, int64(n)*size); err != nil {
			return err
		}
		pages = pages[n:]
	}
	return nil
}
