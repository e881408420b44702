package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/yamljson"
)

// kindCmd is the command of a declared kind. Its field in the tree needs the tag
// set:"kind=NAME". To add subcommands, embed it in a struct.
type kindCmd[T any] struct {
	List   kindListCmd[T]   `cmd:"" default:"1" help:"List every ${kind}."`
	Show   kindShowCmd[T]   `cmd:"" help:"Show one ${kind} as YAML."`
	Set    kindSetCmd[T]    `cmd:"" help:"Create or replace each ${kind} in a YAML or JSON file."`
	Edit   kindEditCmd[T]   `cmd:"" help:"Change one ${kind} in your editor."`
	Remove kindRemoveCmd[T] `cmd:"" help:"Remove one ${kind} that nothing refers to."`
}

func objectPath(k resource.Info, name string) string { return k.Path() + "/" + url.PathEscape(name) }

func objectTitle(k resource.Info, name string) string {
	return strings.ToUpper(k.Name[:1]) + k.Name[1:] + " " + name
}

func dryRunQuery(on bool) string {
	if on {
		return "?dry_run=true"
	}
	return ""
}

func objectName[T any](v *T) (string, error) {
	doc, err := json.Marshal(v)
	if err != nil {
		return "", futago.Errorf(futago.CodeInvalid, "a value cannot be used").Wrap(err)
	}
	return resource.NameOf(doc)
}

type kindListCmd[T any] struct{}

// Run prints a table of the objects.
func (*kindListCmd[T]) Run(e *env) error {
	k := kinds.Of[T]()
	return call(e, func(c *client.Client, out *[]T) error { return c.Get(e.ctx, k.Path(), nil, out) }, func(t *tabwriter.Writer, list []T) {
		if len(list) == 0 {
			row(t, fmt.Sprintf("There are no %s. Create one with futago %s set.", k.Plural, k.Name))
			return
		}
		row(t, strings.ToUpper(strings.Join(append([]string{k.Name}, k.Columns...), "\t")))
		for i := range list {
			name, _ := objectName(&list[i]) // stored names are valid
			cells := []string{name}
			if k.Row != nil {
				for _, cell := range k.Row(&list[i]) {
					cells = append(cells, printable(cell))
				}
			}
			row(t, strings.Join(cells, "\t"))
		}
	})
}

type kindShowCmd[T any] struct {
	Name string `arg:"" help:"Name of the ${kind}."`
}

// Run prints the object in the form that set reads.
func (c *kindShowCmd[T]) Run(e *env) error {
	return call(e, func(cl *client.Client, out *T) error {
		return cl.Get(e.ctx, objectPath(kinds.Of[T]().Info, c.Name), nil, out)
	}, func(t *tabwriter.Writer, v T) {
		_ = yamljson.Write(t, []T{v}) // Flush reports write errors
	})
}

type kindSetCmd[T any] struct {
	File   string `arg:"" help:"YAML or JSON, with --- between documents. - is standard input."`
	DryRun bool   `help:"Validate and report the effect without changing anything."`
}

// Help shows an example.
func (*kindSetCmd[T]) Help() string {
	k := kinds.Of[T]()
	return examples(strings.Split("futago "+k.Name+" set - <<'end'\n"+strings.TrimSpace(k.Example)+"\nend", "\n")...)
}

// Run sets all objects of the file, or none.
func (c *kindSetCmd[T]) Run(e *env) error {
	k := kinds.Of[T]().Info
	file, err := readFile(c.File)
	if err != nil {
		return err
	}
	list, err := yamljson.Read[T](file)
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	if len(list) == 0 {
		return futago.Errorf(futago.CodeInvalid, "there is no %s in %s", k.Name, c.File).WithAction("see futago %s set --help", k.Name)
	}
	set := make([]resource.Object, len(list))
	for i := range list {
		if set[i].Name, err = objectName(&list[i]); err != nil {
			return fmt.Errorf("%s: document %d: %w", c.File, i+1, err)
		}
	}
	cl, err := e.client()
	if err != nil {
		return err
	}
	defer cl.Close()
	if len(list) == 1 && !c.DryRun {
		err = cl.Do(e.ctx, http.MethodPut, objectPath(k, set[0].Name), newKey(), list[0], &set[0].Value)
	} else {
		err = cl.Do(e.ctx, http.MethodPost, k.Path()+dryRunQuery(c.DryRun), newKey(), list, &set)
	}
	err = withLine(err, file)
	for i := 0; err == nil && i < len(set); i++ {
		outcome := " set."
		if c.DryRun {
			outcome = " would be " + set[i].Effect + "."
		}
		err = e.print(set[i].Value, func(t *tabwriter.Writer) { row(t, objectTitle(k, set[i].Name)+outcome) })
	}
	return err
}

var (
	fieldError = lazy.MustCompile(`^\w+ "([^"]+)": ((?:[\w.\[\]]+: ?)*)`)
	pathStep   = lazy.MustCompile(`\w+`)
)

// withLine adds the line of the field that a manager has refused.
func withLine(err error, file []byte) error {
	if m := fieldError().FindStringSubmatch(fmt.Sprint(err)); m != nil && futago.CodeOf(err) == futago.CodeInvalid {
		if line := yamljson.Line(private.Key{}, file, m[1], pathStep().FindAllString(m[2], -1)); line > 0 {
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
	return err
}

type kindRemoveCmd[T any] struct {
	removeFlags
	Name string `arg:"" help:"Name of the ${kind}."`
}

// Run removes the object.
func (c *kindRemoveCmd[T]) Run(e *env) error {
	k := kinds.Of[T]().Info
	return c.remove(e, objectPath(k, c.Name), objectTitle(k, c.Name), "removed")
}
