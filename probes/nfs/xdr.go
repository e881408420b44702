package nfs

import (
	"encoding/binary"
	"errors"
)

// errGarbage says that an answer is none by the protocol.
var errGarbage = errors.New("its answer makes no sense")

// encoder writes what RFC 4506 calls XDR, of which this takes numbers and opaque data.
type encoder []byte

func (e encoder) numbers(list ...uint32) encoder {
	for _, n := range list {
		e = binary.BigEndian.AppendUint32(e, n)
	}
	return e
}

// opaque writes data or text of variable length, filled up to a multiple of four.
func (e encoder) opaque(b string) encoder {
	e = append(e.numbers(uint32(len(b))), b...)
	return append(e, make([]byte, -len(b)&3)...)
}

// decoder reads XDR. After the end of the data everything is zero, and broken is set.
type decoder struct {
	rest   []byte
	broken bool
}

func (d *decoder) take(n uint32) []byte {
	if uint64(n) > uint64(len(d.rest)) {
		d.rest, d.broken = nil, true
		return nil
	}
	b := d.rest[:n]
	d.rest = d.rest[n:]
	return b
}

func (d *decoder) number() uint32 {
	b := d.take(4)
	if b == nil {
		return 0
	}
	return binary.BigEndian.Uint32(b)
}

func (d *decoder) opaque() string {
	n := d.number()
	b := d.take(n)
	d.take(-n & 3)
	return string(b)
}
