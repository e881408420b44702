package reference

import (
	"fmt"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/site/kinds/forms"
)

var cell = strings.NewReplacer("|", `\|`, "<", "&lt;", "*", `\*`, "[", `\[`, "\n", " ")

// FieldsPage returns the manual's page of every kind's fields.
func FieldsPage() string {
	var b strings.Builder
	b.WriteString("# Field reference\n\n`futago explain KIND.FIELD` prints the same. For an editor, `futago explain KIND --schema` prints a JSON Schema.\n")
	for _, k := range Kinds() {
		info := k.Describe()
		fmt.Fprintf(&b, "\n## %s\n\n", Topic(info))
		if info.Doc != "" {
			b.WriteString(cell.Replace(info.Doc) + "\n\n")
		}
		if info.Example != "" {
			b.WriteString("```yaml\n" + strings.TrimSpace(info.Example) + "\n```\n\n")
		}
		b.WriteString("| Field | Type | Description |\n|---|---|---|\n")
		root := forms.Of(k, false)
		writeRows(&b, "", root.Fields, map[string]string{root.Struct: Topic(info)})
	}
	return b.String()
}

// writeRows lists the fields of each type of object once. first has where that was.
func writeRows(b *strings.Builder, prefix string, fields []forms.Field, first map[string]string) {
	for _, f := range fields {
		path, object, about := prefix+f.Key, element(f), cell.Replace(About(f))
		same := first[object.Struct]
		if object.Struct == "monitoring.Monitor" {
			same = "monitor"
		}
		if same != "" && (object.Recurs || object.Fields != nil) {
			about = strings.TrimSpace(about + " Fields as in `" + same + "`.")
		}
		fmt.Fprintf(b, "| `%s` | %s | %s |\n", path, TypeOf(f), about)
		if same == "" {
			if object.Struct != "" {
				first[object.Struct] = path
			}
			writeRows(b, path+".", object.Fields, first)
		}
	}
}

// FactsPage returns the manual's page of the facts that this program declares.
func FactsPage() string {
	var b strings.Builder
	b.WriteString("# Fact reference\n\nThe [API](../guide/api.md) gives a fact beside each sentence: a code with arguments. Scripts can rely on both, but not on the wording.\n")
	b.WriteString("`futago explain fact.CODE` prints one.\n\n| Code | Arguments | Sentence |\n|---|---|---|\n")
	for _, k := range fact.Kinds() {
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", k.Code, strings.Join(strings.Fields(k.Params), ", "), cell.Replace(k.English))
	}
	return b.String()
}
