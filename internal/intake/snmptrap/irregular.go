package snmptrap

import (
	"bytes"

	"github.com/futago/futago/internal/futago"
)

// decodeIrregular handles a message that the strict parser rejects. If it can be repaired,
// it keeps the key of an unparsed message, which is what earlier releases compute.
func (d *Decoder) decodeIrregular(t *futago.Trap, m *message, s *futago.IntakeSettings, problem string) (futago.Trap, futago.Key) {
	const depth = 4 // message, PDU, list, binding
	var fixed message
	b := normalise(t.Raw, 0, depth)
	if parseMessage(b, &fixed) != nil || fixed.version == versionV3 {
		return d.notParsed(t, m, problem)
	}
	if p, err := parsePDU(fixed.data); err != nil || !p.isNotification() || p.tag == tagInform {
		return d.notParsed(t, m, problem)
	}
	out, _ := d.Decode(&futago.Received{Transport: t.Transport, Source: t.Source, Truncated: t.Truncated, Raw: b}, s)
	if out.Problem != "" {
		out.Problem += "; "
	}
	out.Raw, out.Problem = t.Raw, out.Problem+problem
	return out, futago.NewKey(t.Kind, t.Source.Addr(), []byte{keyUnparsed}, t.Raw)
}

// normalise re-encodes the content of an element without the irregularities that net-snmp
// tolerates. It copies what it cannot read.
func normalise(b []byte, parent byte, depth int) (out []byte) {
	const constructed, agentField, uptimeField = 0x20, 1, 4
	for field := 0; len(b) > 0; field++ {
		tag := b[0]
		content, rest, ok := cutElement(b)
		switch v1 := parent == tagTrapV1; {
		case !ok:
			return append(out, b...)
		case tag&constructed != 0 && depth > 0:
			content = normalise(content, tag, depth-1)
		case v1 && field == agentField && (tag == tagIPAddress || tag == tagOctetString):
			tag = tagIPAddress
			if len(content) < 4 {
				content = make([]byte, 4)
			}
		case v1 && field == uptimeField && tag >= tagCounter32 && tag <= tagTimeTicks:
			tag, content = tagTimeTicks, content[max(len(content)-4, 0):]
		}
		out, b = appendElement(out, tag, content), rest
	}
	return out
}

// cutElement accepts a length with any number of leading zeros.
func cutElement(b []byte) (content, rest []byte, ok bool) {
	if len(b) < 2 || b[1] == 0x80 {
		return nil, nil, false
	}
	n, b := int(b[1]), b[2:]
	if octets := n - 0x80; octets > 0 {
		if octets > len(b) || len(bytes.TrimLeft(b[:octets], "\x00")) > 2 {
			return nil, nil, false
		}
		for n = 0; octets > 0; octets-- {
			n, b = n<<8|int(b[0]), b[1:]
		}
	}
	if n > len(b) {
		return nil, nil, false
	}
	return b[:n], b[n:], true
}
