package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/reference"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/lazy"
)

// KindCmd is the command of a declared kind. Its field in the tree needs the tag
// set:"kind=NAME". To add subcommands, embed it in a struct.
type KindCmd[T any] struct {
	List   KindListCmd[T]   `cmd:"" default:"1" help:"List every ${kind}."`
	Show   KindShowCmd[T]   `cmd:"" help:"Show one ${kind} as YAML."`
	Set    KindSetCmd[T]    `cmd:"" help:"Create or replace each ${kind} in a YAML or JSON file."`
	Edit   KindEditCmd[T]   `cmd:"" help:"Change one ${kind} in your editor."`
	Remove KindRemoveCmd[T] `cmd:"" help:"Remove one ${kind} that nothing refers to."`
}

func ObjectPath(k resource.Info, name string) string { return k.Path() + "/" + url.PathEscape(name) }

func ObjectTitle(k resource.Info, name string) string {
	if k.Name == sso.Providers.Name { // an abbreviation
		return "OIDC provider " + name
	}
	return strings.ToUpper(k.Name[:1]) + k.Name[1:] + " " + name
}

func DryRunQuery(on bool) string {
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

type KindListCmd[T any] struct{}

// Run prints a table of the objects.
func (*KindListCmd[T]) Run(e *Env) error {
	k := kinds.Of[T]()
	var notes map[string]string // by name
	columns := append([]string{k.Name}, k.Columns...)
	return Call(e, func(c *client.Client, out *[]T) error {
		err := c.Get(e.Ctx, k.Path(), nil, out)
		if rules, isRules := any(*out).([]eventrule.Rule); isRules && err == nil {
			notes, err = discardNotes(e, c, rules)
		}
		if k.Name == notify.Channels.Name && err == nil {
			notes, err = channelStates(e, c)
			if len(notes) > 0 {
				columns = append(columns, channelColumns)
			}
		}
		return err
	}, func(t *aligned.Writer, list []T) {
		if len(list) == 0 {
			Row(t, fmt.Sprintf("There are no %s. Create one with futago %s set.", k.Plural, reference.Topic(k.Info)))
			return
		}
		Row(t, strings.ToUpper(strings.Join(columns, "\t")))
		for i := range list {
			name, _ := objectName(&list[i]) // stored names are valid
			cells := []string{name}
			if k.Row != nil {
				for _, cell := range k.Row(&list[i]) {
					cells = append(cells, Printable(cell))
				}
			}
			if notes[name] != "" {
				cells = append(cells, notes[name])
			}
			Row(t, strings.Join(cells, "\t"))
		}
	})
}

type KindShowCmd[T any] struct {
	Name string `arg:"" help:"Name of the ${kind}."`
}

// Run prints the object in the form that set reads.
func (c *KindShowCmd[T]) Run(e *Env) error {
	return Call(e, func(cl *client.Client, out *T) error {
		return cl.Get(e.Ctx, ObjectPath(kinds.Of[T]().Info, c.Name), nil, out)
	}, func(t *aligned.Writer, v T) {
		_ = yamljson.Write(t, []T{v}) // Flush reports write errors
	})
}

type KindSetCmd[T any] struct {
	File   []string `arg:"" help:"YAML or JSON, with --- between documents. - is standard input."`
	DryRun bool     `help:"Validate and report the effect without changing anything."`
	Force  bool     `help:"Also if it discards a backlog, ends a silence that is in effect, or removes what is in use."`
}

func (c *KindSetCmd[T]) query() string {
	q := url.Values{}
	if c.DryRun {
		q.Set("dry_run", "true")
	}
	if c.Force {
		q.Set("force", "true")
	}
	return strings.TrimSuffix("?"+q.Encode(), "?")
}

// Help shows an example.
func (*KindSetCmd[T]) Help() string {
	k := kinds.Of[T]()
	return Examples(strings.Split("futago "+reference.Topic(k.Info)+" set - <<'end'\n"+strings.TrimSpace(k.Example)+"\nend", "\n")...) +
		"\n\nFields: futago explain " + reference.Topic(k.Info)
}

// objectFile is a file of objects of one kind.
type objectFile[T any] struct {
	text    []byte
	objects []T
	names   []resource.Object
}

func readObjects[T any](e *Env, path string) (f objectFile[T], err error) {
	f.text, err = ReadDefinitions(e, path)
	if err != nil {
		return f, err
	}
	f.objects, err = configdir.Read[T](&e.Secrets, path, f.text)
	if err != nil {
		return f, fmt.Errorf("%s: %w", path, err)
	}
	if len(f.objects) == 0 {
		k := kinds.Of[T]().Info
		return f, futago.Errorf(futago.CodeInvalid, "there is no %s in %s", k.Name, path).WithAction("see futago %s set --help", reference.Topic(k))
	}
	f.names = make([]resource.Object, len(f.objects))
	for i := range f.objects {
		f.names[i].Name, err = objectName(&f.objects[i])
		if err != nil {
			return f, fmt.Errorf("%s: document %d: %w", path, i+1, err)
		}
	}
	return f, nil
}

// Run sets all objects of the files, or none.
func (c *KindSetCmd[T]) Run(e *Env) error {
	k := kinds.Of[T]().Info
	var list []T
	var set []resource.Object
	var texts [][]byte
	for _, path := range c.File {
		f, err := readObjects[T](e, path)
		if err != nil {
			return err
		}
		list, set, texts = append(list, f.objects...), append(set, f.names...), append(texts, f.text)
	}
	if err := e.Secrets.Check(e.Ctx, e.Warn); err != nil {
		return err
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	noteReachOfSet(e, cl, list)
	if len(list) == 1 && !c.DryRun {
		err = cl.Do(e.Ctx, http.MethodPut, ObjectPath(k, set[0].Name)+c.query(), NewKey(), list[0], &set[0].Value)
	} else {
		e.Written.WantsChanges = true
		err = cl.Do(e.Ctx, http.MethodPost, k.Path()+c.query(), NewKey(), list, &set)
	}
	err = withPlace(err, c.File, texts)
	for i := 0; err == nil && i < len(set); i++ {
		report := effect.Report{Effect: e.EffectOn(k, set[i].Name, len(set)), DryRun: c.DryRun}
		outcome := " set." + EffectWord(report.Effect)
		if c.DryRun {
			outcome = " would be " + set[i].Effect + "."
			report.Changes = e.Written.ChangesOf(effect.Object{Kind: k.Plural, Name: set[i].Name})
		}
		err = e.printWritten(set[i].Value, report, func(t *aligned.Writer) { Row(t, ObjectTitle(k, set[i].Name)+outcome) })
	}
	return err
}

var (
	fieldError = lazy.MustCompile(`^\w+ "([^"]+)": ((?:[\w.\[\]]+: ?)*)`)
	pathStep   = lazy.MustCompile(`\w+`)
)

// withPlace is [withLine], and also names the file if there are several.
func withPlace(err error, paths []string, texts [][]byte) error {
	for i, text := range texts {
		placed := withLine(err, text)
		switch {
		case errors.Is(err, placed): // it is unchanged
		case len(paths) > 1:
			return fmt.Errorf("%s: %w", paths[i], placed)
		default:
			return placed
		}
	}
	return err
}

// withLine adds the line of the field that a manager has refused.
func withLine(err error, file []byte) error {
	if m := fieldError().FindStringSubmatch(fmt.Sprint(err)); m != nil && futago.CodeOf(err) == futago.CodeInvalid {
		if line := yamljson.Line(file, m[1], pathStep().FindAllString(m[2], -1)); line > 0 {
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
	return err
}

type KindRemoveCmd[T any] struct {
	RemoveFlags
	Name string `arg:"" help:"Name of the ${kind}."`
}

// Run removes the object.
func (c *KindRemoveCmd[T]) Run(e *Env) error {
	k := kinds.Of[T]().Info
	if isMonitorKind(k) {
		noteReachOfRemoval(e, c.Name)
	}
	return c.Remove(e, ObjectPath(k, c.Name), ObjectTitle(k, c.Name), "removed")
}

// discardNotes returns the count of each rule that discards, by its name.
func discardNotes(e *Env, cl *client.Client, rules []eventrule.Rule) (map[string]string, error) {
	if e.Global.Output == "json" || !slices.ContainsFunc(rules, func(r eventrule.Rule) bool { return r.Discard }) {
		return map[string]string{}, nil
	}
	var counts []eventrule.DiscardCount
	err := cl.Get(e.Ctx, eventrule.DiscardsPath, nil, &counts)
	notes := map[string]string{}
	for _, c := range counts {
		notes[c.Rule] = fmt.Sprintf("(%d discarded)", c.Count)
	}
	return notes, err
}
