package mib

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net"
	"strings"
)

// The values of [Object.Format].
const (
	formatMAC  = "mac"
	formatDate = "date"
)

// format follows a type to the textual convention of RFC 2579 that it is based on.
func (c *compiler) format(s *scope, t syntax) string {
	for depth := 0; t.base != "" && depth < maxDepth; depth++ {
		switch t.base {
		case "MacAddress", "PhysAddress":
			return formatMAC
		case "DateAndTime":
			return formatDate
		}
		s = cmp.Or(c.scopes[s.imports[t.base].text], s)
		t = s.types[t.base]
	}
	return ""
}

// DropFormats removes what a cluster below version 7 cannot store.
func (m *Module) DropFormats() {
	for i := range m.Objects {
		m.Objects[i].Format = ""
	}
}

// formatted returns a binding's value in the object's format, if it fits that.
func (o *Object) formatted(value string) string {
	const macOctets = 6
	if o.Format == "" || value == "" {
		return value
	}
	digits, isHex := strings.CutPrefix(value, "0x")
	octets, err := hex.DecodeString(digits)
	isText := !isHex || err != nil || len(value) == macOctets
	if isText {
		octets = []byte(value)
	}
	switch {
	case o.Format == formatDate:
		return cmp.Or(dateAndTime(octets), value)
	case isText && len(octets) < macOctets: // the decoder cuts NULs off text
		return net.HardwareAddr(append(octets, make([]byte, macOctets-len(octets))...)).String()
	case len(octets) == macOctets:
		return net.HardwareAddr(octets).String()
	}
	return value
}

// dateAndTime returns "" unless the octets are a valid DateAndTime.
func dateAndTime(b []byte) string {
	const local, zoned = 8, 11
	if len(b) != local && len(b) != zoned || b[2] < 1 || b[2] > 12 || b[3] < 1 || b[3] > 31 || b[4] > 23 || b[5] > 59 || b[6] > 60 {
		return ""
	}
	text := fmt.Sprintf("%04d-%02d-%02d %02d:%02d:%02d", int(b[0])<<8|int(b[1]), b[2], b[3], b[4], b[5], b[6])
	if len(b) == zoned && (b[8] == '+' || b[8] == '-') {
		text += fmt.Sprintf(" %c%02d:%02d", b[8], b[9], b[10])
	}
	return text
}
