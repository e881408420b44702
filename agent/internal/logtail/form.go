package logtail

import "bytes"

// form is the size and order of a file's code units.
type form int

const (
	narrow form = iota // no such encoding has a newline byte inside a character
	utf16LE
	utf16BE
)

// detect finds the file's form from its start, or from the data at an offset if it starts with a hole.
func (f *file) detect(offset int64, data []byte) {
	sample, _ := f.head() // reading the data reports an error
	if len(bytes.Trim(sample, "\x00")) == 0 {
		sample = data[min(len(data), int(offset&1)):]
	}
	f.form = formOf(sample)
}

// formOf recognises UTF-16 by its byte order mark, or by the zero bytes of ASCII characters.
func formOf(sample []byte) form {
	for bytes.HasPrefix(sample, []byte{0, 0}) {
		sample = sample[2:]
	}
	var zeros [2]int
	sample = sample[:min(len(sample), fingerprintBytes)]
	for i, b := range sample {
		if b == 0 {
			zeros[i&1]++
		}
	}
	switch {
	case bytes.HasPrefix(sample, []byte("\xff\xfe\x00\x00")): // UTF-32
		return narrow
	case bytes.HasPrefix(sample, []byte("\xff\xfe")), zeros[1] > 2+len(sample)/8+4*zeros[0]:
		return utf16LE
	case bytes.HasPrefix(sample, []byte("\xfe\xff")), zeros[0] > 2+len(sample)/8+4*zeros[1]:
		return utf16BE
	}
	return narrow
}

// unit encodes an ASCII character.
func (f form) unit(c byte) []byte {
	switch f {
	case utf16LE:
		return []byte{c, 0}
	case utf16BE:
		return []byte{0, c}
	default:
		return []byte{c}
	}
}

// line returns the size of the first line, and whether it has its newline.
func (f form) line(data []byte) (size int, ended bool) {
	newline := f.unit('\n')
	for from := 0; ; {
		i := bytes.Index(data[from:], newline)
		if i < 0 {
			return len(data), false
		}
		if (from+i)%len(newline) == 0 {
			return from + i + len(newline), true
		}
		from += i + 1
	}
}

// lastNewline returns the offset of the last newline, or -1.
func (f form) lastNewline(data []byte) int {
	newline := f.unit('\n')
	i := bytes.LastIndex(data, newline)
	for i > 0 && i%len(newline) != 0 {
		i = bytes.LastIndex(data[:i+1], newline)
	}
	return i
}
