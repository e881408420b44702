// Package simulator plays invented SNMP devices, for the demo and for tests. It answers
// versions 1 and 2c, with standard MIBs only.
package simulator

import (
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/gosnmp/gosnmp"
)

const maxVariables = 40 // of one reply

type variable struct {
	arcs []int
	read func() gosnmp.SnmpPDU
}

func arcsOf(oid string) (arcs []int) {
	for arc := range strings.SplitSeq(strings.TrimPrefix(oid, "."), ".") {
		n, _ := strconv.Atoi(arc) // OIDs are numeric
		arcs = append(arcs, n)
	}
	return arcs
}

// table is a device's variables.
type table []variable

func add[T any](t *table, oid string, kind gosnmp.Asn1BER, value func() T) {
	*t = append(*t, variable{arcsOf(oid), func() gosnmp.SnmpPDU { return gosnmp.SnmpPDU{Name: "." + oid, Type: kind, Value: value()} }})
}

func (t *table) text(oid, s string) { add(t, oid, gosnmp.OctetString, func() string { return s }) }
func (t *table) object(oid, s string) {
	add(t, oid, gosnmp.ObjectIdentifier, func() string { return s })
}
func (t *table) number(oid string, n int) { add(t, oid, gosnmp.Integer, func() int { return n }) }

// Serve answers requests until the connection is closed.
func (d Device) Serve(c net.PacketConn) error {
	t, decoder := d.variables(), &gosnmp.GoSNMP{}
	slices.SortFunc(t, func(a, b variable) int { return slices.Compare(a.arcs, b.arcs) })
	for buf := make([]byte, 2048); ; {
		n, from, err := c.ReadFrom(buf)
		if err != nil {
			return err
		}
		q, err := decoder.SnmpDecodePacket(buf[:n])
		if err != nil || q.Version == gosnmp.Version3 || q.Community != d.Community ||
			!slices.Contains([]gosnmp.PDUType{gosnmp.GetRequest, gosnmp.GetNextRequest, gosnmp.GetBulkRequest}, q.PDUType) {
			continue
		}
		if reply, err := t.answer(q).MarshalMsg(); err == nil {
			_, _ = c.WriteTo(reply, from) // the client repeats its request
		}
	}
}

func (t *table) answer(q *gosnmp.SnmpPacket) *gosnmp.SnmpPacket {
	r := &gosnmp.SnmpPacket{Version: q.Version, Community: q.Community, PDUType: gosnmp.GetResponse, RequestID: q.RequestID}
	for _, v := range q.Variables {
		r.Variables = append(r.Variables, t.find(v.Name, q.PDUType != gosnmp.GetRequest))
	}
	if repeated := len(q.Variables) - int(q.NonRepeaters); q.PDUType == gosnmp.GetBulkRequest && repeated > 0 {
		for range min(maxVariables, repeated*(int(q.MaxRepetitions)-1)) {
			r.Variables = append(r.Variables, t.find(r.Variables[len(r.Variables)-repeated].Name, true))
		}
	}
	if q.Version == gosnmp.Version1 && slices.ContainsFunc(r.Variables, func(v gosnmp.SnmpPDU) bool { return v.Value == nil }) {
		r.Error, r.ErrorIndex, r.Variables = gosnmp.NoSuchName, 1, q.Variables
	}
	return r
}

func (t *table) find(oid string, next bool) gosnmp.SnmpPDU {
	i, found := slices.BinarySearchFunc(*t, arcsOf(oid), func(v variable, arcs []int) int { return slices.Compare(v.arcs, arcs) })
	if next && found {
		i++
	}
	switch {
	case !next && !found:
		return gosnmp.SnmpPDU{Name: oid, Type: gosnmp.NoSuchObject}
	case i == len(*t):
		return gosnmp.SnmpPDU{Name: oid, Type: gosnmp.EndOfMibView}
	}
	return (*t)[i].read()
}
