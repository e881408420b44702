package sitecmd

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds/forms"
	"github.com/futago/futago/internal/site/reference"
	"github.com/futago/futago/internal/text/aligned"
)

type ExplainCmd struct {
	Path   string `arg:"" optional:"" help:"KIND, KIND.FIELD, or fact.CODE. Without it, list the kinds."`
	Schema bool   `help:"Print the kind's JSON Schema, for an editor."`
}

// Help shows examples.
func (*ExplainCmd) Help() string {
	return cli.Examples("futago explain monitor", "futago explain monitor.dns", "futago explain job --schema > job.schema.json")
}

// Run needs no manager: it describes this program's own version.
func (c *ExplainCmd) Run(e *cli.Env) error {
	first, code, _ := strings.Cut(c.Path, ".")
	switch {
	case c.Path == "" && c.Schema:
		return futago.Errorf(futago.CodeInvalid, "--schema needs a kind").WithAction("see futago explain")
	case c.Path == "":
		return listKinds(e)
	case first == "fact" || first == "facts":
		return explainFact(e, code)
	}
	kind, field, err := reference.Find(c.Path)
	if err != nil {
		return err
	}
	if c.Schema {
		out := json.NewEncoder(e.Out)
		out.SetIndent("", "  ")
		return out.Encode(reference.SchemaOf(kind))
	}
	if field.Key == "" {
		field.Help = kind.Describe().Doc
	}
	return e.Print(field, func(t *aligned.Writer) { describeField(t, c.Path, field) })
}

func listKinds(e *cli.Env) error {
	var topics []string
	for _, k := range reference.Kinds() {
		topics = append(topics, reference.Topic(k.Describe()))
	}
	return e.Print(topics, func(t *aligned.Writer) {
		fmt.Fprint(t, cli.Wrap("Kinds: "+strings.Join(topics, ", "), ""), "\nfutago explain KIND lists its fields, and futago explain fact the codes of the API's facts.\n")
	})
}

func describeField(t *aligned.Writer, path string, f forms.Field) {
	describe := func(name string, f forms.Field, indent string) {
		fmt.Fprintf(t, "%s%s (%s)\n", indent, name, reference.TypeOf(f))
		if about := reference.About(f); about != "" {
			fmt.Fprint(t, cli.Wrap(about, indent+"    "))
		}
	}
	describe(path, f, "")
	if f.Fields != nil {
		fmt.Fprintln(t)
	}
	for _, inner := range f.Fields {
		describe(inner.Key, inner, "  ")
	}
}

func explainFact(e *cli.Env, code string) error {
	var codes []string
	for _, k := range fact.Kinds() {
		if k.Code == code {
			return e.Print(k, func(t *aligned.Writer) {
				cli.RowsOf(t, "Code", k.Code, "Arguments", k.Params, "Sentence", k.English, "Advice", k.Advice, "Japanese", k.Japanese)
			})
		}
		codes = append(codes, k.Code)
	}
	if code != "" {
		return reference.Unknown("fact", code, codes, "futago explain fact")
	}
	return e.Print(codes, func(t *aligned.Writer) { cli.Row(t, strings.Join(codes, "\n")) })
}
