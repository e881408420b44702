package wincmd

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
)

// Encoding returns nil for UTF-8 and for an unsupported code page.
func Encoding(codePage int) encoding.Encoding {
	return map[int]encoding.Encoding{
		437: charmap.CodePage437, 850: charmap.CodePage850, 852: charmap.CodePage852, 866: charmap.CodePage866, 874: charmap.Windows874,
		932: japanese.ShiftJIS, 936: simplifiedchinese.GBK, 949: korean.EUCKR, 950: traditionalchinese.Big5,
		1250: charmap.Windows1250, 1251: charmap.Windows1251, 1252: charmap.Windows1252,
	}[codePage]
}

// maxHeld is how much of an unfinished line waits for its encoding to become clear.
const maxHeld = 4 << 10

// Decoder converts console output to UTF-8, however it is split into parts. Many programs
// ignore the console's code page, so a line that is valid UTF-8 stays as it is.
type Decoder struct {
	encoding encoding.Encoding
	pending  []byte
	clixml   *clixml
}

// NewDecoder also turns PowerShell's CLIXML into text if the stream is standard error.
func NewDecoder(codePage int, stderr bool) *Decoder {
	d := &Decoder{encoding: Encoding(codePage)}
	if stderr {
		d.clixml = &clixml{}
	}
	return d
}

// Next returns the text that p completes. A nil Decoder returns p.
func (d *Decoder) Next(p []byte, last bool) []byte {
	if d != nil && d.encoding != nil {
		p = d.convert(p, last)
	}
	if d != nil && d.clixml != nil {
		p = d.clixml.next(p, last)
	}
	return p
}

func (d *Decoder) convert(p []byte, last bool) (out []byte) {
	all := append(d.pending, p...)
	d.pending = nil
	for line := range bytes.Lines(all) {
		complete := last || line[len(line)-1] == '\n'
		used := len(line)
		for start := max(0, used-utf8.UTFMax+1); !complete && start < used; start++ {
			if !utf8.FullRune(line[start:]) {
				used = start
			}
		}
		switch ascii := bytes.IndexFunc(line, func(r rune) bool { return r >= utf8.RuneSelf }); {
		case ascii >= 0 && !complete && len(line) < maxHeld:
			out, used = append(out, line[:ascii]...), ascii
		case utf8.Valid(line[:used]):
			out = append(out, line[:used]...)
		default:
			text, n := make([]byte, utf8.UTFMax*len(line)), 0
			n, used, _ = d.encoding.NewDecoder().Transform(text, line, complete) // fails only on a split character
			out = append(out, text[:n]...)
		}
		d.pending = append(d.pending, line[used:]...)
	}
	return out
}
