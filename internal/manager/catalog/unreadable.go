package catalog

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

// maxNamed is how many objects of a kind a finding or alert names.
const maxNamed = 10

// ciphertext has at least a nonce and a tag, so a description that says "sealed:yes" is none.
var ciphertext = regexp.MustCompile(futago.SealedPrefix + `[A-Za-z0-9+/]{38,}`)

// Unreadable lists the objects of one kind that have a secret which the cluster's keys do not
// open, as after a restore without them.
type Unreadable struct {
	Kind  resource.Info
	Names []string
}

func (u Unreadable) String() string { return fact.Text(u.finding()) }

func (u Unreadable) finding() *futago.Fact {
	names := strings.Join(u.Names[:min(len(u.Names), maxNamed)], ", ")
	more := ""
	if len(u.Names) > maxNamed {
		more = strconv.Itoa(len(u.Names) - maxNamed)
	}
	return clusterfact.SecretsUnreadable.New(u.Kind.Name, names, more)
}

// FindUnreadable tries every secret of the configuration.
func FindUnreadable(ctx context.Context, r *task.Replica, keys resource.Keys) (list []Unreadable, _ error) {
	for _, k := range kinds.All {
		u := Unreadable{Kind: k.Describe()}
		switch k {
		case kinds.Scopes:
		case kinds.Nodes:
			for _, n := range r.Machine.Index().Members(futago.ScopeAll) {
				if nodeHasUnreadableSecret(n, keys) {
					u.Names = append(u.Names, string(n.ID))
				}
			}
		default:
			docs, err := r.Records().Scan(ctx, u.Kind.Class, record.Range{})
			if err != nil {
				return nil, err
			}
			for _, d := range docs {
				if u.Kind.Stores(d.Class, d.Name) && hasUnreadableSecret(d.Value, keys) {
					u.Names = append(u.Names, d.Name)
				}
			}
		}
		if len(u.Names) > 0 {
			list = append(list, u)
		}
	}
	return list, nil
}

func hasUnreadableSecret(doc []byte, keys resource.Keys) bool {
	return slices.ContainsFunc(ciphertext.FindAll(doc, -1), func(sealed []byte) bool {
		_, err := keys.Open(futago.Secret(sealed))
		return err != nil
	})
}

func nodeHasUnreadableSecret(n *futago.Node, keys resource.Keys) bool {
	_, err := n.WithSecrets(func(_ string, s futago.Secret) (futago.Secret, error) {
		if !s.Sealed() { // a variable, before the upgrade has sealed it
			return s, nil
		}
		_, err := keys.Open(s)
		return s, err
	})
	return err != nil
}
