package configdir

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"reflect"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
)

// Draft builds the files of a directory from objects. Adding an object spoils its secrets.
type Draft struct {
	// Masked leaves the secrets out of the files.
	Masked bool
	// Compact writes JSON, which is faster, for files that nobody reads.
	Compact bool
	Files   map[string][]byte
	// Err has the failures of all additions.
	Err error

	secrets masker
}

// Add writes the file of a kind, unless the list is empty. Job units must precede triggers.
func Add[T any](d *Draft, list []T) {
	d.add(fileOf(kinds.Of[T]()), reflect.ValueOf(list))
}

// AddRepository writes the file of nodes and scopes, unless there are none.
func (d *Draft) AddRepository(r futago.Repository) {
	if len(r.Nodes)+len(r.Scopes) > 0 {
		d.add(repositoryFile, reflect.ValueOf([]futago.Repository{r}))
	}
}

func (d *Draft) add(name string, list reflect.Value) {
	if d.Files == nil {
		d.Files, d.secrets = map[string][]byte{}, masker{}
	}
	var docs [][]byte
	for i := range list.Len() {
		if d.Masked {
			d.secrets.mask(list.Index(i))
		}
		doc, err := encode(list.Index(i).Addr())
		if err == nil && !d.Compact {
			var text bytes.Buffer
			err = yamljson.Write(&text, []json.RawMessage{doc})
			doc = text.Bytes()
		}
		docs, d.Err = append(docs, doc), errors.Join(d.Err, err)
	}
	switch {
	case docs == nil:
	case d.Compact:
		d.Files[name] = bytes.Join(docs, []byte("\n"))
	default:
		d.Files[name] = bytes.Join(docs, []byte("---\n"))
	}
}

// PlanImport is [PlanFiles] for files that always contain their secrets. The manager cannot
// compare those of nodes, job units and triggers, so such an object changes only if something else differs.
func PlanImport(ctx context.Context, c *client.Client, files map[string][]byte) (*Plan, error) {
	return (&Plan{client: c, keepSecrets: true}).build(ctx, files)
}

// keepNodeSecrets masks the nodes that could differ only in their secrets.
func (p *Plan) keepNodeSecrets(x *node.Index, nodes []futago.Node) {
	for i := 0; p.keepSecrets && i < len(nodes); i++ {
		stored, _ := x.Node(nodes[i].ID)
		masked := node.MaskedNode(nodes[i])
		before, _ := json.Marshal(node.MaskedNode(stored)) // nodes always encode
		if after, _ := json.Marshal(masked); bytes.Equal(before, after) && !reflect.DeepEqual(masked, nodes[i]) {
			nodes[i] = masked
			p.Uncompared++
		}
	}
}

// keeps reports whether an object stays as it is, because it could differ only in its secrets.
func (p *Plan) keeps(s section, stored, wanted json.RawMessage) bool {
	if !p.keepSecrets || !s.info.OwnRoutes || stored == nil {
		return false
	}
	before, _ := s.edit(stored, p.secrets.mask) // canonical documents decode
	if after, _ := s.edit(wanted, p.secrets.mask); !bytes.Equal(before, after) {
		return false
	}
	p.Uncompared++
	return true
}
