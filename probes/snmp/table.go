package snmp

import (
	"strings"

	"github.com/gosnmp/gosnmp"
)

// maxJointVariables is how many variables one request for several columns asks for. That many counters fit into a frame.
const maxJointVariables = 45

// Table says that the first OIDs of a probe's Walk are columns with the same rows, and remembers what
// earlier readings have shown. A small table then takes a few requests, and not one for each column.
// It is for one reading at a time.
type Table struct {
	// Columns is how many OIDs that is.
	Columns int

	// rows is how many the last reading had.
	rows int
	// oneByOne says that the agent has failed a request for several columns.
	oneByOne bool
}

// readTogether adds the columns that requests for several at a time return whole, with the rows of the
// first. It leaves any other to a walk, so an agent that misreads such a request hides no row.
func (c *session) readTogether(t *Table, columns []string, first map[string]Variable, into Reading) {
	repetitions := len(first) + 1 // the last shows the end of a column
	width := maxJointVariables / repetitions
	if len(first) == 0 || width < 2 || !c.bulkWorked || c.bulkFailed {
		return
	}
	retries := c.Retries
	defer func() { c.Retries = retries }()
	c.Retries = 0
	for len(columns) > 1 && !t.oneByOne {
		batch := columns[:min(width, len(columns))]
		columns = columns[len(batch):]
		list, _ := bindings(c.GetBulk(batch, 0, uint32(repetitions))) //nolint:gosec // at most maxJointVariables
		t.oneByOne = len(list) != len(batch)*repetitions
		for i := 0; !t.oneByOne && i < len(batch); i++ {
			rows := c.wholeColumn(list[i:], len(batch), prefixOf(batch[i]), first)
			if rows != nil {
				into[batch[i]] = rows
			}
		}
	}
}

// wholeColumn returns every stride-th variable of a list, if those are exactly the wanted rows of a column.
// Otherwise it returns nil.
func (c *session) wholeColumn(list []gosnmp.SnmpPDU, stride int, prefix string, wanted map[string]Variable) map[string]Variable {
	rows := make(map[string]Variable, len(wanted))
	for i := 0; i < len(list); i += stride {
		index, inside := strings.CutPrefix(list[i].Name, prefix)
		hasEnded := !inside || list[i].Type == gosnmp.EndOfMibView
		if hasEnded && len(rows) == len(wanted) {
			return rows
		}
		_, isWanted := wanted[index]
		if hasEnded || !isWanted {
			break
		}
		rows[index] = c.convert(list[i])
	}
	return nil
}

// prefixOf returns what the names of a column's variables begin with.
func prefixOf(column string) string { return "." + strings.TrimPrefix(column, ".") + "." }
