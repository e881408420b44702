package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

type (
	EditNode    = KindEditCmd[futago.Node]
	EditScope   = KindEditCmd[futago.Scope]
	EditJobUnit = KindEditCmd[futago.JobUnit]
	EditTrigger = KindEditCmd[futago.Trigger]
	EditGroup   = KindEditCmd[futago.Group]
)

type KindEditCmd[T any] struct {
	Name string `arg:"" help:"Its name."`
}

// Run edits the object.
func (c *KindEditCmd[T]) Run(e *Env) error { return editObject(e, kinds.Of[T](), c.Name) }

type EditCmd struct {
	Kind string `arg:"" help:"A kind, such as monitor, node or job."`
	Name string `arg:"" help:"Name of the object."`
}

// Help names the editor.
func (*EditCmd) Help() string {
	return "The editor is $VISUAL, $EDITOR or vi. If the change is refused, or the object was changed meanwhile, your text stays in a file.\n\n" +
		Examples("futago edit monitor shop", "futago node edit web1")
}

// Run edits the object.
func (c *EditCmd) Run(e *Env) error {
	k := KindNamed(c.Kind)
	if k == nil || k == kinds.Users || k == kinds.Tokens || k == kinds.JobQueues {
		return futago.Errorf(futago.CodeInvalid, "%q is not a kind that can be edited", c.Kind).WithAction("use a noun such as monitor, node, job or channel")
	}
	return editObject(e, k, c.Name)
}

// KindNamed returns the kind of a singular or plural noun, or nil.
func KindNamed(noun string) resource.Kind {
	for _, k := range kinds.All {
		if i := k.Describe(); i.Only == "" && (noun == i.Name || noun == i.Plural || noun+"s" == i.Plural) {
			return k
		}
	}
	return nil
}

// draft is an object that is being edited in a file.
type draft struct {
	kind       resource.Kind
	name, file string
	stored     json.RawMessage
	// asRead writes only if the object is still as it was read.
	asRead *client.Client
}

func editObject(e *Env, k resource.Kind, name string) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	d := draft{kind: k, name: name, asRead: cl.WithRevision()}
	if err := d.asRead.Get(e.Ctx, ObjectPath(k.Describe(), name), nil, &d.stored); err != nil {
		return err
	}
	f, err := os.CreateTemp("", "futago-*.yaml")
	if err != nil {
		return err
	}
	d.file = f.Name()
	if err := errors.Join(yamljson.Write(f, []json.RawMessage{d.stored}), f.Close()); err != nil {
		return errors.Join(err, os.Remove(d.file))
	}
	for {
		if err = d.edit(e, cl); err == nil {
			return os.Remove(d.file)
		}
		if futago.CodeOf(err) != futago.CodeInvalid || !Agrees(e, Printable(err.Error())+"\nEdit again?") {
			fmt.Fprintf(e.Err, "Your text is in %s.\n", d.file)
			return err
		}
	}
}

// Agrees asks a question if there is a terminal to answer it.
func Agrees(e *Env, question string) bool {
	if !term.IsTerminal(int(os.Stdin.Fd())) {
		return false
	}
	fmt.Fprint(e.Err, question, " [y/N] ")
	line, err := ReadLine(e.Ctx, bufio.NewReader(os.Stdin), false)
	return err == nil && strings.HasPrefix(textfile.Fold(line), "y")
}

// edit runs the editor once, and stores the result.
func (d draft) edit(e *Env, cl *client.Client) error {
	name := cmp.Or(os.Getenv("VISUAL"), os.Getenv("EDITOR"), "vi")
	editor := exec.CommandContext(context.WithoutCancel(e.Ctx), "/bin/sh", "-c", name+` "$1"`, "sh", d.file) //nolint:gosec // the user's own editor
	editor.Stdin, editor.Stdout, editor.Stderr = os.Stdin, os.Stdout, os.Stderr
	if err := editor.Run(); err != nil {
		return fmt.Errorf("the editor %q failed, so nothing was changed: %w", name, err)
	}
	text, err := ReadFile(d.file)
	if err != nil {
		return err
	}
	after, err := d.parse(text)
	if err != nil {
		return err
	}
	info, outcome, report := d.kind.Describe(), " is unchanged.", effect.Report{Effect: effect.Unchanged}
	if before, _ := d.parse(d.stored); !bytes.Equal(before, after) { // what does not parse differs
		if isMonitorKind(info) {
			noteReach(e, cl, decodeMonitorChange(d.name, d.stored, after))
		}
		if err := d.asRead.Do(e.Ctx, http.MethodPut, ObjectPath(info, d.name), NewKey(), after, nil); err != nil {
			return withLine(err, text)
		}
		outcome, report = " set."+e.Did(), e.Written.Report
	}
	return e.printWritten(struct{}{}, report, func(t *aligned.Writer) { Row(t, ObjectTitle(info, d.name)+outcome) })
}

// parse returns the JSON of a text's only document, with its secrets.
func (d draft) parse(text []byte) (json.RawMessage, error) {
	t := d.kind.Type()
	if d.kind == kinds.Nodes {
		t = reflect.TypeFor[httpapi.NodeView]()
	}
	list := reflect.New(reflect.SliceOf(t)).Elem()
	if err := yamljson.ReadList(text, list); err != nil {
		return nil, err
	} else if list.Len() != 1 {
		return nil, futago.Errorf(futago.CodeInvalid, "the file has %d documents, so nothing was changed", list.Len())
	}
	doc, err := json.Marshal(list.Index(0).Interface())
	if n, ok := reflect.TypeAssert[httpapi.NodeView](list.Index(0)); ok {
		doc, err = nodeJSON(n)
	}
	if name, _ := d.kind.Describe().NameOf(doc); err == nil && name != d.name {
		return nil, futago.Errorf(futago.CodeInvalid, "edit cannot rename %q", d.name).WithAction("set a new object, and remove this one")
	}
	return doc, err
}

// nodeJSON keeps the secrets that were typed. Encoding masks all that do not look sealed.
func nodeJSON(n httpapi.NodeView) (json.RawMessage, error) {
	n.Scopes = cmp.Or(n.Scopes, &[]futago.FacilityID{}) // otherwise they would stay
	mark := futago.SealedPrefix + NewKey()
	n.Node, _ = n.WithSecrets(func(_ string, s futago.Secret) (futago.Secret, error) { return futago.Secret(mark) + s, nil })
	doc, err := json.Marshal(n)
	return bytes.ReplaceAll(doc, []byte(mark), nil), err
}

type MonitorSwitchCmd struct {
	Name string `arg:"" help:"Name of the monitor."`
}

// Run enables or disables the monitor, as the subcommand is named.
func (c *MonitorSwitchCmd) Run(e *Env, k *kong.Context) error {
	path, verb := ObjectPath(monitoring.Monitors.Info, c.Name), k.Selected().Name
	disabled := verb == "disable"
	return Call(e, func(cl *client.Client, m *monitoring.Monitor) error {
		before, err := readForNote[monitoring.Monitor](e, cl, path)
		if err == nil {
			after := before
			after.Disabled = disabled
			noteReach(e, cl, monitorChange{c.Name, before, after})
		}
		return Patch{Path: path, Fields: mergepatch.Object{"disabled": disabled}}.Send(e, cl, m)
	}, func(t *aligned.Writer, _ monitoring.Monitor) { Row(t, "Monitor "+c.Name+" "+verb+"d."+e.Did()) })
}
