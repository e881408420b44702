package checks

import (
	"net/netip"
	"reflect"
	"slices"
	"testing"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/probes/snmp"
)

// rowByRow is the order of RFC 3416.
func rowByRow(answers [][]gosnmp.SnmpPDU) (list []gosnmp.SnmpPDU) {
	for row := range answers[0] {
		for _, column := range answers {
			list = append(list, column[row])
		}
	}
	return list
}

func TestSmallTablesTakeFewRequests(t *testing.T) {
	t.Parallel()
	columns := snmpTables["interfaces"]
	oneByOne := int64(len(columns)) + 1 // the end of the MIB takes one more
	for name, c := range map[string]struct {
		columns  func([][]gosnmp.SnmpPDU) []gosnmp.SnmpPDU
		most     int
		change   func(*fakeDevice)
		requests int64 // of the second reading
	}{
		"by the standard":  {columns: rowByRow, requests: 4},
		"only the first":   {requests: oneByOne},
		"small replies":    {columns: rowByRow, most: 25, requests: oneByOne},
		"column by column": {columns: func(a [][]gosnmp.SnmpPDU) []gosnmp.SnmpPDU { return slices.Concat(a...) }, requests: oneByOne + 3},
		"cut short":        {columns: func(a [][]gosnmp.SnmpPDU) []gosnmp.SnmpPDU { return rowByRow(a)[:20] }, requests: oneByOne},
		"a further row":    {columns: rowByRow, change: func(d *fakeDevice) { d.set(ifName, 9, "Null0") }, requests: 6},
		"a missing row":    {columns: rowByRow, change: func(d *fakeDevice) { d.variables = d.variables[:len(d.variables)-1] }, requests: 5},
	} {
		d := &fakeDevice{columns: c.columns, most: c.most}
		for _, column := range columns {
			for row := 1; row <= 8; row++ {
				d.set(column, row, len(d.variables))
			}
		}
		if c.change != nil {
			c.change(d)
		}
		p := snmp.Probe{Address: netip.MustParseAddr("127.0.0.1"), Access: *d.serve(t).SNMP, Walk: columns}
		want, err := p.Read(t.Context(), snmpText("", ""))
		if err != nil || len(want[ifOperStatus]) != 8 {
			t.Fatalf("%s: %v, %v", name, want, err)
		}
		p.Table = &snmp.Table{Columns: len(columns)}
		for range 2 {
			d.requests.Store(0)
			got, err := p.Read(t.Context(), snmpText("", ""))
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s: got %v, %v; want %v", name, got, err, want)
			}
		}
		if got := d.requests.Load(); got != c.requests {
			t.Errorf("%s: %d requests, want %d", name, got, c.requests)
		}
	}
}
