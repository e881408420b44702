package node

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// row is a node as a line of a table.
type row struct {
	futago.Node
	scopes []futago.FacilityID // those that list it
}

// column is a field of all rows. An empty cell is the field's zero value.
type column struct {
	name string
	get  func(*row) string
	set  func(*row, string) error
}

// scopesColumn is the one whose content is kept in the scopes and not in the nodes.
const scopesColumn = "scopes"

// columns are what a table has of a node beside its variables. Secrets and what belongs
// to them are not for tables.
var columns = []column{
	{"id", func(r *row) string { return string(r.ID) }, func(r *row, s string) error { r.ID = futago.FacilityID(s); return nil }},
	textColumn("name", func(r *row) *string { return &r.Name }),
	textColumn("description", func(r *row) *string { return &r.Description }),
	{"platform", func(r *row) string { return string(r.Platform) }, func(r *row, s string) error { r.Platform = futago.Platform(textfile.Fold(s)); return nil }},
	{"host_names", func(r *row) string { return strings.Join(r.HostNames, " ") }, func(r *row, s string) error { r.HostNames = listCell(width.Fold.String(s)); return nil }},
	{"addresses", func(r *row) string { return strings.Join(texts(r.Addresses), " ") }, setAddresses},
	{scopesColumn, func(r *row) string { return joined(r.scopes) }, func(r *row, s string) error { r.scopes = split(s); return nil }},
	{"unmanaged", func(r *row) string { return strconv.FormatBool(r.Unmanaged) }, func(r *row, s string) error {
		var ok bool
		if r.Unmanaged, ok = textfile.Bool(cmp.Or(s, "false")); !ok {
			return invalid("%q is neither true nor false", s)
		}
		return nil
	}},
	numberColumn("awake_port", 0, 65_535, func(r *row) int { return int(r.AwakePort) }, func(r *row, n int) { r.AwakePort = uint16(n) }),
	numberColumn("job_priority", -1<<31, 1<<31-1, func(r *row) int { return r.JobPriority }, func(r *row, n int) { r.JobPriority = n }),
	numberColumn("job_slots", 0, maxSlots, func(r *row) int { return r.JobSlots }, func(r *row, n int) { r.JobSlots = n }),
	textColumn("notes", func(r *row) *string { return &r.Notes }),
}

func textColumn(name string, field func(*row) *string) column {
	return column{name, func(r *row) string { return *field(r) }, func(r *row, s string) error { *field(r) = s; return nil }}
}

func numberColumn(name string, least, most int, get func(*row) int, set func(*row, int)) column {
	return column{name, func(r *row) string { return strconv.Itoa(get(r)) }, func(r *row, s string) error {
		n, err := textfile.Int(s)
		if s != "" && (err != nil || n < int64(least) || n > int64(most)) {
			return invalid("%q is not a number from %d to %d", s, least, most)
		}
		set(r, int(n))
		return nil
	}}
}

// optionalColumns are written only if a node has a value.
var optionalColumns = []column{
	{"via", func(r *row) string { return string(r.Via) }, func(r *row, s string) error { r.Via = futago.FacilityID(s); return nil }},
	{"credentials", func(r *row) string { return strings.Join(r.Credentials, " ") }, func(r *row, s string) error { r.Credentials = strings.Fields(s); return nil }},
	inventoryColumn("model", func(i *futago.Inventory) *string { return &i.Model }),
	inventoryColumn("serial", func(i *futago.Inventory) *string { return &i.Serial }),
	inventoryColumn("firmware", func(i *futago.Inventory) *string { return &i.Firmware }),
}

func inventoryColumn(name string, field func(*futago.Inventory) *string) column {
	copyOf := func(r *row) *futago.Inventory {
		if r.Inventory == nil {
			return &futago.Inventory{}
		}
		return new(*r.Inventory)
	}
	return column{name, func(r *row) string { return *field(copyOf(r)) }, func(r *row, s string) error {
		r.Inventory = copyOf(r)
		*field(r.Inventory) = s
		return nil
	}}
}

// variablePrefix is what the names of columns with variables begin with.
const variablePrefix = "variable."

func variableColumn(name string) column {
	key := strings.TrimPrefix(name, variablePrefix)
	return column{name, func(r *row) string { return r.Variables[key] }, func(r *row, s string) error {
		r.Variables = maps.Clone(r.Variables)
		if s == "" {
			delete(r.Variables, key)
			return nil
		}
		if r.Variables == nil {
			r.Variables = map[string]string{}
		}
		r.Variables[key] = s
		return nil
	}}
}

func setAddresses(r *row, s string) error {
	r.Addresses = nil
	for _, f := range listCell(s) {
		a, err := netip.ParseAddr(f)
		if prefix, errPrefix := netip.ParsePrefix(f); errPrefix == nil {
			return invalid("%q is not a valid address", f).WithAction("leave out the prefix length: %s", prefix.Addr())
		}
		if err != nil {
			return invalid("%q is not a valid address", f).WithAction("write addresses with spaces between them")
		}
		r.Addresses = append(r.Addresses, a)
	}
	return nil
}

// listCell splits a cell at white space, commas and semicolons.
func listCell(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;、", r) })
}

func joined(ids []futago.FacilityID) string {
	s := make([]string, len(ids))
	for i, id := range ids {
		s[i] = string(id)
	}
	return strings.Join(s, " ")
}

func split(s string) (ids []futago.FacilityID) {
	for _, f := range listCell(s) {
		ids = append(ids, futago.FacilityID(f))
	}
	return ids
}

// WriteCSV writes the nodes as a table with a head (RFC 4180), without secrets.
func (x *Index) WriteCSV(w io.Writer) error {
	rows := make([]row, len(x.Repository().Nodes))
	vars := map[string]bool{}
	for i := range rows {
		rows[i] = row{MaskedNode(x.Repository().Nodes[i]), x.ListedIn(x.Repository().Nodes[i].ID)}
		for name := range rows[i].Variables {
			vars[variablePrefix+name] = true
		}
	}
	table := slices.Clone(columns)
	for _, c := range optionalColumns {
		if slices.ContainsFunc(rows, func(r row) bool { return c.get(&r) != "" }) {
			table = append(table, c)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		table = append(table, variableColumn(name))
	}
	out := csv.NewWriter(w)
	line := make([]string, len(table))
	for i, c := range table {
		line[i] = c.name
	}
	_ = out.Write(line) // Error has what fails here and below
	for r := range rows {
		for i, c := range table {
			if line[i] = c.get(&rows[r]); c.name != "job_priority" { // a negative number stays a number
				line[i] = textfile.Protect(line[i])
			}
		}
		_ = out.Write(line)
	}
	out.Flush()
	return out.Error()
}

// ImportCSV puts the nodes of a table, as [Index.WriteCSV] or a spreadsheet writes it.
// Columns may be in any order. A field that has none stays as it is. Errors name the line.
func (e *Edit) ImportCSV(in io.Reader) error {
	file, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	rows, err := textfile.Table(file, "id")
	if err != nil {
		return err
	}
	if err := e.checkImported(len(rows) - 1); err != nil {
		return err
	}
	table, err := tableOf(rows[0].Cells)
	if err != nil {
		return fmt.Errorf("line %d: %w", rows[0].Line, err)
	}
	last := rows[len(rows)-1]
	if id := last.Cells[slices.Index(rows[0].Cells, "id")]; len(rows) > 2 && e.node(futago.FacilityID(id)) == nil &&
		slices.Contains([]string{"total", "totals", "sum", "summe", "gesamt"}, textfile.Fold(id)) {
		return invalid("line %d: %q looks like a row of totals", last.Line, id).WithAction("remove the row, or move it up if it is a node")
	}
	seen, isGuessed := map[string]bool{}, textfile.IsGuessed(file)
	for _, r := range rows[1:] {
		if err := e.putRow(table, r.Cells, seen, isGuessed); err != nil {
			return fmt.Errorf("line %d: %w", r.Line, err)
		}
	}
	return nil
}

func tableOf(head []string) (table []column, err error) {
	columns := slices.Concat(columns, optionalColumns)
	for i := range head {
		field, _, _ := strings.Cut(head[i], ".") // a variable's name keeps its case
		name := textfile.FieldName(field) + head[i][len(field):]
		head[i] = name
		known := slices.IndexFunc(columns, func(c column) bool { return c.name == name })
		switch {
		case slices.Contains(head[:i], name):
			return nil, invalid("column %q appears twice", name)
		case known >= 0:
			table = append(table, columns[known])
		case strings.HasPrefix(name, variablePrefix):
			table = append(table, variableColumn(name))
		default:
			var all []string
			for _, c := range columns {
				all = append(all, c.name)
			}
			return nil, invalid("column %q is unknown", name).WithAction("use %s, and variable.NAME", strings.Join(all, ", "))
		}
	}
	return table, nil
}

// putRow changes the node of a line as its cells say, and its place in the scopes.
// isGuessed says that the encoding of the file was detected.
func (e *Edit) putRow(table []column, cells []string, seen map[string]bool, isGuessed bool) error {
	id := cells[slices.IndexFunc(table, func(c column) bool { return c.name == "id" })]
	if seen[id] {
		return invalid("node %q appears twice", id)
	}
	seen[id] = true
	r := row{Node: futago.Node{ID: futago.FacilityID(id)}}
	if n := e.node(r.ID); n != nil {
		r.Node = *n
	}
	for i, c := range table {
		if cells[i] == strings.ReplaceAll(c.get(&r), "\r\n", "\n") {
			continue // unchanged; CSV does not keep the kind of line end
		}
		err := c.set(&r, cells[i])
		if err == nil && isGuessed && strings.HasPrefix(c.name, variablePrefix) {
			err = textfile.CheckSecret(c.get(&r), c.get(&row{Node: MaskedNode(r.Node)}))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
	}
	if err := e.PutNode(r.Node); err != nil {
		return err
	}
	if slices.ContainsFunc(table, func(c column) bool { return c.name == scopesColumn }) {
		return cmp.Or(e.addMissingScopes(r.scopes), e.Join(r.ID, r.scopes))
	}
	return nil
}

// CreateScopes makes [Edit.ImportCSV] create the scopes that a table names, instead of refusing it.
func (e *Edit) CreateScopes() { e.createsScopes = true }

func (e *Edit) addMissingScopes(ids []futago.FacilityID) error {
	for _, id := range ids {
		if BuiltIn(id) || e.scope(id) != nil {
			continue
		}
		if !e.createsScopes {
			return futago.Errorf(futago.CodeNotFound, "scope %q does not exist", id).WithAction("create it first: futago scope set %s; or send create_scopes=true with the request", id)
		}
		if err := e.PutScope(futago.Scope{ID: id}); err != nil {
			return err
		}
	}
	return nil
}
