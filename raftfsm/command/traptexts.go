package command

import (
	"unsafe"
)

// AppendTrapTexts appends an encoded trap without its sender's address and timestamp, whose bytes
// often look like characters. What remains has the bytes of every text that is not a word of the
// [Dictionary]. A trap that cannot be read is appended whole.
func AppendTrapTexts(dst, b []byte) []byte {
	const kindTransportSeverity, port = 3, 2
	if len(b) == 0 || b[0] != trapVersion {
		return append(dst, b...)
	}
	r := trapReader{b: b, pos: 1, all: unsafe.String(unsafe.SliceData(b), len(b))}
	flags := r.byte()
	r.bytes(kindTransportSeverity)
	r.addr()
	r.bytes(port)
	texts := r.pos
	timestamp, rest := len(b), len(b)
	if flags&flagSyslog != 0 {
		r.skipToTimestamp(flags)
		timestamp = r.pos
		r.time()
		rest = r.pos
	}
	if r.bad {
		return append(dst, b...)
	}
	dst = append(dst, b[texts:timestamp]...)
	return append(dst, b[rest:]...)
}

// skipToTimestamp skips what lies between the port and the timestamp of a syslog message.
func (r *trapReader) skipToTimestamp(flags byte) {
	const facilityAndPRI = 2
	if flags&flagZone != 0 {
		r.string()
	}
	raw := r.bytes(r.uvarint())
	r.raw = unsafe.String(unsafe.SliceData(raw), len(raw))
	r.string() // charset
	r.string() // problem
	r.string() // format
	r.bytes(facilityAndPRI)
	r.string() // sequence
	r.string() // time
}
