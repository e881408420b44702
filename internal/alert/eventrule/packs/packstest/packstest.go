// Package packstest decodes the sample events of the shipped rules.
package packstest

import (
	"net/netip"
	"strconv"
	"strings"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/snmptrap"
	"github.com/futago/futago/internal/intake/syslog"
)

// Receive passes an event of the packs' testdata/events.txt through the real decoder.
func Receive(text string) *futago.Trap {
	r := &futago.Received{Source: netip.MustParseAddrPort("192.0.2.1:1024"), Raw: []byte(text)}
	if text[0] == '<' {
		trap, _ := syslog.Decode(r, nil)
		return &trap
	}
	p := gosnmp.SnmpPacket{Version: gosnmp.Version2c, Community: "public", PDUType: gosnmp.SNMPv2Trap}
	p.Variables = []gosnmp.SnmpPDU{{Name: "1.3.6.1.2.1.1.3.0", Type: gosnmp.TimeTicks, Value: uint32(1)}}
	text = strings.NewReplacer("E.", "1.3.6.1.4.1.", "M.", "1.3.6.1.2.1.", "S.", "1.3.6.1.6.3.1.1.5.").Replace(text)
	for binding := range strings.FieldsSeq("1.3.6.1.6.3.1.1.4.1.0=" + text) {
		oid, value, _ := strings.Cut(binding, "=")
		v := gosnmp.SnmpPDU{Name: oid, Type: gosnmp.OctetString, Value: value}
		if n, err := strconv.Atoi(value); err == nil {
			v.Type, v.Value = gosnmp.Integer, n
		} else if strings.HasPrefix(value, "1.3.6.") {
			v.Type = gosnmp.ObjectIdentifier
		}
		p.Variables = append(p.Variables, v)
	}
	var err error
	r.Raw, err = p.MarshalMsg()
	if err != nil {
		panic(err) // the sample is wrong
	}
	trap, _ := snmptrap.New(snmptrap.Options{}).Decode(r, &futago.IntakeSettings{})
	return &trap
}
