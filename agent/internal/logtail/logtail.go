// Package logtail reads new records from log files or the systemd journal, across rotations and restarts. It keeps
// no file open: all its state is a value that the caller commits together with the records.
package logtail

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"reflect"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/unicode"

	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/charset"
	"github.com/futago/futago/internal/text/compiled"
)

const (
	chunkBytes = 256 << 10
	// A batch fits into one report, together with the cursors that it moves. Its cost is the
	// longest possible JSON of its records, plus fileCost for each of their files.
	maxRecords = monitoring.MaxReportEntries - MaxParts
	maxCost    = 480 << 10
	fileCost   = maxCost / (MaxParts - 1)
	// settle is how long an unfinished record waits for more text.
	settle = 3 * time.Second
	// remember is how long a vanished file may take to reappear under another name.
	remember = time.Minute
)

// State is how far the files have been read. The zero value is that of a new monitor.
type State struct {
	Changed time.Time `json:"changed"`
	Cursors []Cursor  `json:"cursors"`
	// Path is the monitor's at the last read.
	Path string `json:"path,omitempty"`
	// Epoch is that of the last claim of the node's position.
	Epoch uint64 `json:"epoch,omitempty"`
	// Elsewhere are the cursors from other hosts that fit no file here.
	Elsewhere []Cursor `json:"elsewhere,omitempty"`
	// Inherits says that this host has seen no file since it took the position over.
	Inherits bool `json:"inherits,omitempty"`
	// Journal is the cursor in the systemd journal, which a monitor has instead of files.
	Journal string `json:"journal,omitempty"`
}

// Reader reads the files of one monitor.
type Reader struct {
	// Charset is the node's. Without an encoding, it applies to records that are not UTF-8.
	Charset string

	log                  *monitoring.Log
	encoding             encoding.Encoding
	start, match, ignore *compiled.Pattern
	// units are the journal's unit and its members, as of unitsRead. show is nil without systemd.
	units     []string
	unitsRead time.Time
	show      unitgraph.Show
}

// New returns the reader of a valid check.
func New(l *monitoring.Log) *Reader {
	encodings := map[string]encoding.Encoding{"shift_jis": japanese.ShiftJIS, "euc-jp": japanese.EUCJP, "iso-8859-1": charmap.Windows1252}
	r := &Reader{log: l, encoding: encodings[l.Encoding], start: l.Start.Regexp(), match: l.Match.Regexp(), ignore: l.Ignore.Regexp()}
	if l.Journal != nil && unitgraph.Booted() {
		r.show = unitgraph.Systemctl
	}
	return r
}

// Batch is the outcome of one call.
type Batch struct {
	State State
	Lines []monitoring.Line
	// Files counts the current files, without rotated ones.
	Files int
	// More says that another call would read more at once.
	More bool
	// Skipped counts the unread bytes of files that the previous host did not have.
	Skipped int64
	// Rotated says that the journal may have deleted unread records.
	Rotated bool

	cost  int
	moved map[string]bool // the keys of the cursors that have passed Lines
}

func (b *Batch) full() bool { return len(b.Lines) >= maxRecords || b.cost >= maxCost }

// Read returns the next records, from the oldest file first. The batch is valid even with an
// error, because one unreadable file must not hold up the others. Once ctx has ended, patterns
// stop, and the next call continues with the record that they had reached.
func (r *Reader) Read(ctx context.Context, before State, now time.Time) (Batch, error) {
	if r.log.Journal != nil {
		return r.readJournal(ctx, before, now)
	}
	search := compiled.NewSearch(ctx)
	before = before.narrowed(r.log.Path)
	first := before.Changed.IsZero()
	files, err := list(r.log.Path, before.sought())
	if err != nil && len(files) == 0 {
		if first && errors.Is(err, fs.ErrNotExist) {
			before.Changed = now // whatever appears there is new
		}
		return Batch{State: before}, err
	}
	if before.Inherits && !slices.ContainsFunc(files, func(f *file) bool { return f.role == current }) {
		return Batch{State: before}, err // its disk may not be mounted yet
	}
	b := Batch{State: State{Changed: before.Changed, Path: r.log.Path, Epoch: before.Epoch}, moved: map[string]bool{}}
	for _, c := range identify(files, before.Cursors) {
		c.Missing = cmp.Or(c.Missing, now)
		if now.Sub(c.Missing) < remember && len(b.State.Cursors) < maxFiles {
			b.State.Cursors = append(b.State.Cursors, c)
		}
	}
	b.State.Elsewhere = adopt(files, before.Elsewhere, now)
	if before.Inherits && !r.log.FromStart {
		b.Skipped = skipForeign(files, before)
	}
	for _, f := range files {
		switch {
		case f.cursor != nil:
		case f.role == renamed || f.role == rotated && f.copies(files):
			continue
		case first && (!r.log.FromStart || f.role == rotated), f.role == rotated && f.Modified < before.Changed.Add(-remember).UnixNano():
			f.cursor = f.end()
		default:
			f.cursor = &Cursor{}
		}
		if failed := r.advance(search, f, now, &b); f.role == current {
			b.Files, err = b.Files+1, cmp.Or(err, failed)
		}
		b.State.Cursors = append(b.State.Cursors, *f.cursor)
	}
	if first || !reflect.DeepEqual(b.State.Cursors, before.Cursors) {
		b.State.Changed = now
	}
	return b, cmp.Or(search.Err(), err)
}

func (r *Reader) advance(search *compiled.Search, f *file, now time.Time, b *Batch) error {
	c := f.cursor
	c.Name, c.Missing = f.name, (time.Time{})
	if c.Stamp != f.Stamp {
		c.Stamp, c.Grown, c.Done = f.Stamp, now, false
	}
	if c.Done || b.More {
		return nil
	}
	data, err := f.read(c.Offset-int64(len(c.Tail)), len(c.Tail)+chunkBytes)
	data, same := bytes.CutPrefix(data, c.Tail)
	if errors.Is(err, fs.ErrNotExist) || err == nil && !same {
		c.Done = err == nil && f.compressed()
		return nil // it was rotated just now
	} else if err != nil {
		return err
	}
	full := len(data) == chunkBytes
	f.detect(c.Offset, data)
	earlier := len(b.Lines)
	used := r.split(search, data, full, now.Sub(c.Grown).Abs() >= settle, f, b)
	c.consume(data[:used])
	if len(b.Lines) > earlier {
		b.cost += fileCost
		b.moved[c.key()] = true
	}
	b.More, c.Done = full || b.full() || search.Err() != nil, !full && used == len(data)
	return nil
}

// split adds the finished records of a chunk to the batch, and returns their size.
func (r *Reader) split(search *compiled.Search, data []byte, full, settled bool, f *file, b *Batch) (used int) {
	c, form := f.cursor, f.form
	if form != narrow && len(data) > 0 {
		used = int(c.Offset & 1)
		data = data[:len(data)-(len(data)-used)&1]
	}
	for used < len(data) && !b.full() {
		if hole := form.unit(0); bytes.HasPrefix(data[used:], hole) { // after copytruncate, a writer without O_APPEND leaves a hole
			used += len(hole)
			continue
		}
		size, finished := r.record(search, data[used:], form)
		oversized := !finished && full && used == 0
		if oversized {
			if i := form.lastNewline(data); i > 0 {
				size = i // the last line may start the next record
			}
		} else if !finished && (full || !settled) {
			break
		}
		text := r.decode(data[used:used+size], form)
		matched := text != "" && (r.match == nil || search.Match(r.match, text))
		wanted := !c.Skip && matched && (r.ignore == nil || !search.Match(r.ignore, text))
		if search.Err() != nil {
			break
		}
		if wanted {
			clipped := monitoring.Clip(text, monitoring.MaxLineBytes)
			b.Lines = append(b.Lines, monitoring.Line{File: f.path, Text: clipped, Truncated: len(clipped) < len(text)})
			b.cost += len(`\u0000`) * (len(clipped) + len(f.path))
		}
		used, c.Skip = used+size, oversized && (c.Skip || matched) // otherwise the rest is still searched
	}
	return used
}

// record returns the size of the first record.
func (r *Reader) record(search *compiled.Search, data []byte, form form) (size int, finished bool) {
	for size < len(data) {
		n, ended := form.line(data[size:])
		if r.start == nil {
			return n, ended
		}
		if size > 0 && search.Match(r.start, r.decode(data[size:size+n], form)) {
			return size, true
		}
		size += n
	}
	return size, false
}

func (r *Reader) decode(b []byte, form form) string {
	e := r.encoding
	switch {
	case form == utf16LE:
		e = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case form == utf16BE:
		e = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	case bytes.Count(b, []byte{0}) > len(b)/4: // wide text in a file that did not start as such
		b = bytes.ReplaceAll(b, []byte{0}, nil)
	}
	var text string
	switch {
	case e != nil:
		b, _ = e.NewDecoder().Bytes(b) // invalid bytes become U+FFFD
		text = string(b)
	case r.log.Encoding == "":
		text, _ = charset.Decode(b, r.Charset)
	default:
		text = string(b)
	}
	return strings.ToValidUTF8(strings.TrimPrefix(strings.TrimRight(text, "\r\n"), "\uFEFF"), "\uFFFD")
}

// Preview returns the records in the last 16 KiB of the newest file, for a test or a job.
func (r *Reader) Preview(ctx context.Context) (b Batch, _ error) {
	if r.log.Journal != nil {
		return r.previewJournal(ctx)
	}
	search := compiled.NewSearch(ctx)
	files, err := list(r.log.Path, nil)
	files = slices.DeleteFunc(files, func(f *file) bool { return f.role != current })
	b.Files = len(files)
	if b.Files == 0 {
		return b, err
	}
	for _, f := range files {
		_, unreadable := f.head()
		err = cmp.Or(err, unreadable)
	}
	f := files[len(files)-1]
	f.cursor = &Cursor{Offset: max(0, f.Size-monitoring.MaxLineBytes), Skip: f.Size > monitoring.MaxLineBytes}
	data, unreadable := f.read(f.cursor.Offset, monitoring.MaxLineBytes)
	f.detect(f.cursor.Offset, data)
	for len(data) > 0 {
		var part Batch
		used := r.split(search, data, false, true, f, &part)
		b.Lines = append(b.Lines, part.Lines...)
		if !part.full() {
			break
		}
		data = data[used:]
		f.cursor.Offset += int64(used)
	}
	return b, cmp.Or(search.Err(), err, unreadable)
}
