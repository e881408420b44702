package catalog

import (
	"cmp"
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
	lost := func(sealed []byte) bool {
		_, err := keys.Open(futago.Secret(sealed))
		return err != nil
	}
	for _, k := range kinds.All {
		u := Unreadable{Kind: k.Describe()}
		switch k {
		case kinds.Scopes:
		case kinds.Nodes:
			for _, n := range r.Machine.Index().Members(futago.ScopeAll) {
				if _, err := n.WithSecrets(func(_ string, s futago.Secret) (futago.Secret, error) {
					if !s.Sealed() { // a variable, before the upgrade has sealed it
						return s, nil
					}
					_, err := keys.Open(s)
					return s, err
				}); err != nil {
					u.Names = append(u.Names, string(n.ID))
				}
			}
		default:
			docs, err := r.Records().Scan(ctx, u.Kind.Class, record.Range{})
			if err != nil {
				return nil, err
			}
			for _, d := range docs {
				if u.Kind.Stores(d.Class, d.Name) && slices.ContainsFunc(ciphertext.FindAll(d.Value, -1), lost) {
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

// Secrets reports the objects whose secrets cannot be opened, or stand in commands. It scans the configuration only
// after a change. The zero value is ready.
type Secrets struct {
	scan       cachedScan[[]Unreadable]
	inCommands cachedScan[[]string]
}

// Report adds them to a status.
func (s *Secrets) Report(ctx context.Context, r *task.Replica, keys resource.Keys, st *futago.ClusterStatus) {
	list, err := s.scan.get(ctx, r, func(ctx context.Context, r *task.Replica) ([]Unreadable, error) { return FindUnreadable(ctx, r, keys) })
	exposed, errExposed := s.inCommands.get(ctx, r, findCommandPasswords)
	if err = cmp.Or(err, errExposed); err != nil {
		clusterfact.AdviseText(st, "secrets cannot be checked: "+err.Error())
	}
	if len(exposed) > 0 {
		clusterfact.Advise(st, clusterfact.PasswordsInCommands.New(strings.Join(exposed, ", ")))
	}
	for _, u := range list {
		clusterfact.Add(st, u.finding())
		for _, name := range u.Names {
			st.UnreadableSecrets = append(st.UnreadableSecrets, strings.TrimSuffix(u.Kind.Plural, "/"+name)+"/"+name)
		}
	}
}
