package loader

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// event is the layout of a trace event.
type event struct {
	id     uint64
	fields []field
}

type field struct {
	name, typ    string
	offset, size int
	signed       bool
	array        bool
}

// event reads the layout of SYSTEM:EVENT.
func (l *Loader) event(name string) (*event, error) {
	if _, err := l.tracing(); err != nil {
		return nil, err
	}
	format, err := os.ReadFile(filepath.Join(tracing, "events", strings.Replace(name, ":", "/", 1), "format"))
	if os.IsNotExist(err) {
		return nil, fmt.Errorf("the guest's kernel has no tracepoint %s", name)
	}
	return parseFormat(string(format)), err
}

var fieldLine = regexp.MustCompile(`^\tfield:(.*?) ?(\w+)(\[[^\]]*\])?;\toffset:(\d{1,5});\tsize:(\d{1,5});\tsigned:(\d);`)

func parseFormat(format string) *event {
	e := &event{}
	for line := range strings.Lines(format) {
		if id, ok := strings.CutPrefix(line, "ID: "); ok {
			e.id, _ = strconv.ParseUint(strings.TrimSpace(id), 10, 64) // the kernel rejects ID 0
		}
		if m := fieldLine.FindStringSubmatch(line); m != nil && !strings.HasPrefix(m[2], "common_") && !strings.HasPrefix(m[2], "__probe_") {
			f := field{name: m[2], typ: m[1], signed: m[6] == "1", array: m[3] != "" || strings.Contains(m[1], "[")}
			f.offset, _ = strconv.Atoi(m[4]) // digits
			f.size, _ = strconv.Atoi(m[5])
			e.fields = append(e.fields, f)
		}
	}
	return e
}

// field returns the zero value, whose data is empty, if the event has no such field.
func (e *event) field(name string) field {
	for _, f := range e.fields {
		if f.name == name {
			return f
		}
	}
	return field{}
}

func (f field) bytes(raw []byte) []byte {
	start, end := f.offset, f.offset+f.size
	if relative := strings.HasPrefix(f.typ, "__rel_loc"); (relative || strings.HasPrefix(f.typ, "__data_loc")) && f.size == 4 && end <= len(raw) {
		location := binary.NativeEndian.Uint32(raw[start:])
		start = int(location & 0xffff)
		if relative {
			start += end
		}
		end = start + int(location>>16)
	}
	if end > len(raw) {
		return nil
	}
	return raw[start:end]
}

func (f field) text(raw []byte) string {
	s, _, _ := bytes.Cut(f.bytes(raw), []byte{0})
	return string(s)
}

func (f field) number(raw []byte) (n int64) {
	b := f.bytes(raw)
	switch len(b) {
	case 1:
		n = int64(b[0])
	case 2:
		n = int64(binary.NativeEndian.Uint16(b))
	case 4:
		n = int64(binary.NativeEndian.Uint32(b))
	case 8:
		return int64(binary.NativeEndian.Uint64(b))
	}
	if unused := 64 - 8*min(len(b), 8); f.signed {
		n = n << unused >> unused
	}
	return n
}

func (e *event) describe(title string, s sample) string {
	b := append(make([]byte, 0, 128), title...)
	b = append(strconv.AppendInt(append(b, " (pid "...), int64(s.pid), 10), ')')
	for _, f := range e.fields {
		b = append(append(append(b, ' '), f.name...), '=')
		switch {
		case f.array && strings.Contains(f.typ, "char") && !strings.Contains(f.typ, "unsigned"):
			b = strconv.AppendQuote(b, f.text(s.raw))
		case f.array || f.size > 8:
			b = hex.AppendEncode(b, f.bytes(s.raw))
		case strings.Contains(f.typ, "*"):
			b = strconv.AppendUint(append(b, "0x"...), uint64(f.number(s.raw)), 16)
		case f.signed:
			b = strconv.AppendInt(b, f.number(s.raw), 10)
		default:
			b = strconv.AppendUint(b, uint64(f.number(s.raw)), 10)
		}
	}
	return string(b)
}
