package console

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/site/kinds/forms"
	"github.com/futago/futago/internal/site/situation"
	"github.com/futago/futago/internal/text/lazy"
)

const (
	// maxMainColumns is how many fields a list shows besides name, kind, disabled and description.
	maxMainColumns = 5
	// maxCellLength is how many characters of a field are shown.
	maxCellLength = 120
	unrouted      = "None: it receives no alerts"
)

// listedObject is a configuration object of any kind, by its fields.
type listedObject map[string]json.RawMessage

// text returns a field as a cell shows it, or "" if it is not set.
func (o listedObject) text(f forms.Field) string {
	value := o[f.Key]
	switch string(value) {
	case "", "null", "false", "0":
		return ""
	case "true":
		return "✓"
	}
	var list []json.RawMessage
	var members listedObject
	var parts []string
	switch {
	case json.Unmarshal(value, &list) == nil:
		for _, item := range list {
			parts = append(parts, scalarText(item))
		}
	case json.Unmarshal(value, &members) == nil:
		for _, member := range f.Fields {
			if isPlain(member) && members.text(member) != "" {
				parts = append(parts, member.Label+": "+members.text(member))
			}
		}
	case f.Type == "duration":
		return zeroUnits().ReplaceAllString(scalarText(value), "$1$2")
	default:
		return scalarText(value)
	}
	return strings.Join(parts, ", ")
}

var zeroUnits = lazy.MustCompile(`(h)0m0s$|(m)0s$`)

func scalarText(value json.RawMessage) string {
	var text string
	if json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}

func (o listedObject) field(key string) string { return o.text(forms.Field{Key: key}) }

// isPlain reports whether a field's value fits into a cell.
func isPlain(f forms.Field) bool {
	nested := f.Type == "map" || f.Item != nil && f.Item.Type == "object" || f.Type == "object" && !f.Required
	return !nested && !f.Variant && !f.Hidden && !f.Multiline && f.Type != "secret"
}

// objectList is the table of one kind of settings.
type objectList struct {
	*table[listedObject]
	// OfTemplates says that objects which templates have created are left out.
	OfTemplates bool
	// Empty says that there is no object, whatever the filter.
	Empty bool
}

// objectCell is one cell after the name.
type objectCell struct {
	Title, Text string
	Time        time.Time
	Problem     bool
	// Own says that the text is the console's, and is translated.
	Own bool
}

// Name returns an object's name.
func (l *objectList) Name(o listedObject) string { return l.columns[0].Text(o) }

// Cells returns the other columns of an object.
func (l *objectList) Cells(o listedObject) (cells []objectCell) {
	for _, c := range l.columns[1:] {
		if c.Title == "" { // it only serves the filter
			continue
		}
		cell := objectCell{Title: c.Title, Text: c.Text(o)}
		cell.Problem = c.Translated && cell.Text == unrouted
		cell.Own = c.Translated && c.Key == "kind"
		if c.Class == timeClass {
			cell.Time, _ = time.Parse(time.RFC3339, cell.Text) // zero if it is not set
		}
		if letters := []rune(cell.Text); len(letters) > maxCellLength {
			cell.Text = string(letters[:maxCellLength]) + "…"
		}
		cells = append(cells, cell)
	}
	return cells
}

// timeClass marks the columns that the browser shows in its own time zone.
const timeClass = "moment"

// readObjects returns the objects of a kind that the caller may see.
func readObjects[T any](c *console, r *http.Request, plural string) ([]T, error) {
	docs, err := c.o.Objects(r, kindOf(plural))
	list := make([]T, len(docs))
	for i := 0; err == nil && i < len(docs); i++ {
		err = json.Unmarshal(docs[i], &list[i])
	}
	return list, err
}

func (c *console) objectListOf(r *http.Request, d formData) (*objectList, error) {
	rows, err := readObjects[listedObject](c, r, d.Plural)
	if err != nil {
		return nil, err
	}
	l := &objectList{}
	rows = slices.DeleteFunc(rows, func(o listedObject) bool {
		// A template's dependency makes a node's alerts wait for its own ping.
		ownParent := d.Plural == alert.Dependencies.Plural && o.field("parents") != "" && o.field("on") == o.field("parents")
		hidden := ownParent && !r.URL.Query().Has("all")
		l.OfTemplates = l.OfTemplates || hidden
		return hidden || o.field("built_in") != ""
	})
	columns := []column[listedObject]{{Key: d.Key, Title: "Name", Text: func(o listedObject) string { return o.field(d.Key) }}}
	if d.Fields[0].Variant {
		columns = append(columns, variantColumn(d.Fields))
	}
	if d.Plural == "displays" {
		columns = append(columns, column[listedObject]{Key: "kind", Title: "Kind", Translated: true, Text: displayKind})
	}
	if d.Plural == "channels" && c.reads(alert.Routes.Plural) {
		routes, err := readObjects[alert.Route](c, r, alert.Routes.Plural)
		if err != nil {
			return nil, err
		}
		columns = append(columns, routesColumn(routes))
	}
	if d.Plural == eventrule.Rules.Plural {
		counts, err := c.discardColumns(r, rows)
		if err != nil {
			return nil, err
		}
		columns = append(columns, counts...)
	}
	columns = append(columns, situationColumn(c, r, situation.Kind(d.Plural), func(o listedObject) string { return o.field(d.Key) }))
	l.table, l.Empty = newTable(r, rows, d.Key, append(columns, fieldColumns(d, rows)...)...), len(rows) == 0
	return l, nil
}

// displayKind says who a display is for.
func displayKind(o listedObject) string {
	if o.field("services") == "" {
		return "Wall screen: shows internal alerts"
	}
	return "Status page for customers"
}

func variantColumn(fields []forms.Field) column[listedObject] {
	return column[listedObject]{Key: "kind", Title: "Kind", Text: func(o listedObject) string {
		for _, f := range fields {
			if f.Variant && o[f.Key] != nil {
				return f.Label
			}
		}
		return ""
	}}
}

// routesColumn names the routes that lead to a channel.
func routesColumn(routes []alert.Route) column[listedObject] {
	byChannel := map[string]map[string]bool{}
	for i := range routes {
		r := &routes[i]
		channels := slices.Clone(r.Channels)
		for _, step := range r.Escalate {
			channels = append(channels, step.Channels...)
		}
		for _, channel := range channels {
			if byChannel[channel] == nil {
				byChannel[channel] = map[string]bool{}
			}
			byChannel[channel][r.Name] = true
		}
	}
	return column[listedObject]{Key: "routes", Title: "Routes", Translated: true, Text: func(o listedObject) string {
		names := strings.Join(slices.Sorted(maps.Keys(byChannel[o.field("name")])), ", ")
		if o["heartbeat"] != nil {
			return names
		}
		return cmp.Or(names, unrouted)
	}}
}

// fieldColumns returns the main fields that any object sets.
func fieldColumns(d formData, rows []listedObject) []column[listedObject] {
	var main, last []column[listedObject]
	for _, f := range d.Fields {
		if f.Key == d.Key || !isPlain(f) || !slices.ContainsFunc(rows, func(o listedObject) bool { return o.text(f) != "" }) {
			continue
		}
		c := column[listedObject]{Key: f.Key, Title: f.Label, Text: func(o listedObject) string { return o.text(f) }}
		if f.Type == "time" {
			c.Class, c.NotSearched = timeClass, true
		}
		switch {
		case f.Key == "disabled" || f.Key == "description":
			last = append(last, c)
		case !f.Advanced && len(main) < maxMainColumns:
			main = append(main, c)
		}
	}
	return append(main, last...)
}
