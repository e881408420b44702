package replay

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Paths of the cluster's API.
const (
	settingsPath = "/api/v1/settings/intake"
	usersPath    = "/api/v1/users"
	tokensPath   = "/api/v1/tokens"
	agentsPath   = "/api/v1/agents"
	alertsPath   = "/api/v1/alerts"

	repositoryPath   = "/api/v1/repository"
	registrationPath = "/api/v1/settings/registration"
)

// What a difference is in; the names of users, tokens, agents and members follow.
const (
	whatSettings    = "settings"
	whatUser        = "user "
	whatToken       = "token "
	whatAgent       = "agent "
	whatMaintenance = "maintenance of "
	whatSwitch      = "switch of term "

	whatNode         = "node "
	whatScope        = "scope "
	whatRegistration = "registration"
)

// Difference is one field that is not the same in both histories.
type Difference struct {
	What  string `json:"what"`            // "settings", "user mai", …
	Field string `json:"field,omitempty"` // "dedup.syslog.fold", …; "" for all of it
	// There is the value in the other history, Here that in the cluster; "" for none.
	There string `json:"there"`
	Here  string `json:"here"`
	// By wrote it in the other history after the two had parted, last At. Empty when
	// nobody did, and so the cluster changed it since, or when it is not known.
	By string    `json:"by,omitempty"`
	At time.Time `json:"at,omitzero"`
}

// fields are the values of one thing by their names.
type fields map[string]string

// secretField stands for passwords and the like, which are not compared.
const secretField = "secrets"

// differences compares everything but the events.
func (h *History) differences(ctx context.Context, c Cluster) ([]Difference, error) {
	there, err := h.things(ctx)
	if err != nil {
		return nil, err
	}
	here, err := thingsOf(ctx, c)
	if err != nil {
		return nil, err
	}
	for _, k := range objectKinds() {
		if err := cmp.Or(h.addObjects(ctx, there, k), addObjectsOf(ctx, c, here, k)); err != nil {
			return nil, fmt.Errorf("comparing the %s: %w", k.Describe().Plural, err)
		}
	}
	out := []Difference{} // an empty list in JSON
	for _, what := range slices.Sorted(maps.Keys(merged(there, here))) {
		out = append(out, h.compare(what, there[what], here[what])...)
	}
	return h.switches(ctx, c, out)
}

func merged(a, b map[string]fields) map[string]fields {
	all := maps.Clone(a)
	maps.Copy(all, b)
	return all
}

func (h *History) compare(what string, there, here fields) (out []Difference) {
	change := h.Changes[what]
	add := func(field, a, b string) {
		out = append(out, Difference{What: what, Field: field, There: a, Here: b, By: change.By, At: change.At})
	}
	switch {
	case there == nil:
		add("", "", here.String())
	case here == nil:
		add("", there.String(), "")
	default:
		for _, f := range slices.Sorted(maps.Keys(there)) {
			if there[f] != here[f] {
				add(f, there[f], here[f])
			}
		}
		for _, f := range slices.Sorted(maps.Keys(here)) {
			if _, both := there[f]; !both {
				add(f, "", here[f])
			}
		}
		if _, secret := there[secretField]; secret && len(out) == 0 && !change.At.IsZero() {
			add(secretField, futago.Masked, futago.Masked)
		}
	}
	return out
}

// String writes all fields on one line.
func (f fields) String() string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(f)) {
		if k != secretField {
			parts = append(parts, k+" "+f[k])
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "there")
}

// things are the other history's settings and accounts.
func (h *History) things(ctx context.Context) (map[string]fields, error) {
	settings, err := h.store.Settings(ctx)
	if err != nil {
		return nil, err
	}
	users, err := h.store.Users(ctx)
	if err != nil {
		return nil, err
	}
	tokens, err := h.store.Tokens(ctx)
	if err != nil {
		return nil, err
	}
	agents, err := h.store.Agents(ctx)
	if err != nil {
		return nil, err
	}
	work, err := h.store.Maintenance(ctx)
	if err != nil {
		return nil, err
	}
	r, err := h.store.Repository(ctx)
	if err != nil {
		return nil, err
	}
	rules, err := h.store.Registration(ctx)
	if err != nil {
		return nil, err
	}
	all, err := collect(settings, users, tokens, agents, work)
	if err != nil {
		return nil, err
	}
	return all, facilities(all, r, rules)
}

// thingsOf are those of the cluster.
func thingsOf(ctx context.Context, c Cluster) (map[string]fields, error) {
	var settings futago.IntakeSettings
	var users []futago.User
	var tokens []futago.Token
	var agents []futago.Agent
	var r futago.Repository
	var rules futago.Registration
	for path, out := range map[string]any{
		settingsPath: &settings, usersPath: &users, tokensPath: &tokens, agentsPath: &agents, repositoryPath: &r, registrationPath: &rules,
	} {
		if err := c.Get(ctx, path, nil, out); err != nil {
			return nil, err
		}
	}
	st, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	all, err := collect(settings, users, tokens, agents, st.Maintenance)
	if err != nil {
		return nil, err
	}
	return all, facilities(all, r, rules)
}

// facilities adds nodes and scopes, and the rules by which there are more.
func facilities(all map[string]fields, r futago.Repository, rules futago.Registration) (err error) {
	for _, n := range r.Nodes {
		secrets := false
		n, _ = n.WithSecrets(func(string, futago.Secret) (futago.Secret, error) { // this never fails
			secrets = true
			return "", nil
		})
		f, err := flat(n)
		if err != nil {
			return err
		}
		delete(f, "id")
		if secrets {
			f[secretField] = ""
		}
		all[whatNode+string(n.ID)] = f
	}
	for _, s := range r.Scopes {
		f, err := flat(s)
		if err != nil {
			return err
		}
		delete(f, "id")
		all[whatScope+string(s.ID)] = f
	}
	if len(rules.Rules) > 0 {
		all[whatRegistration], err = flat(rules.Rules)
	}
	return err
}

func collect(s futago.IntakeSettings, users []futago.User, tokens []futago.Token, agents []futago.Agent, work []futago.Maintenance) (map[string]fields, error) {
	all := map[string]fields{}
	// A rule that is not written down is the default one.
	s.Dedup = maps.Clone(s.Dedup)
	maps.DeleteFunc(s.Dedup, func(_ futago.Kind, r futago.DedupRule) bool { return r == futago.DefaultDedupRule() })
	s.SNMPUsers = slices.Clone(s.SNMPUsers)
	for i := range s.SNMPUsers {
		s.SNMPUsers[i].AuthPass, s.SNMPUsers[i].PrivPass = "", ""
	}
	f, err := flat(s)
	if err != nil {
		return nil, err
	}
	delete(f, "revision") // counts changes, and says nothing beside them
	if len(s.SNMPUsers) > 0 {
		f[secretField] = ""
	}
	all[whatSettings] = f
	for _, u := range users {
		all[whatUser+u.Name] = fields{"role": string(u.Role), secretField: ""}
	}
	for _, t := range tokens {
		f := fields{"name": t.Name, "role": string(t.Role)}
		if !t.ExpiresAt.IsZero() {
			f["expires"] = stamp(t.ExpiresAt)
		}
		all[whatToken+t.ID] = f
	}
	for _, a := range agents {
		all[whatAgent+a.ID] = fields{"name": a.Name}
	}
	for _, w := range work {
		if w.Active(time.Now()) {
			all[whatMaintenance+string(w.Member)] = fields{"until": stamp(w.Until), "by": w.By, "reason": w.Reason}
		}
	}
	return all, nil
}

// flat writes a document's leaves down by their paths; lists are leaves.
func flat(v any) (fields, error) {
	b, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	out := fields{}
	return out, out.add("", b)
}

func (f fields) add(path string, doc json.RawMessage) error {
	if !bytes.HasPrefix(doc, []byte("{")) {
		var text string
		if json.Unmarshal(doc, &text) != nil {
			text = string(doc)
		}
		if text != "" && text != "null" {
			f[path] = text
		}
		return nil
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(doc, &members); err != nil {
		return err
	}
	for name, m := range members {
		if err := f.add(strings.TrimPrefix(path+"."+name, "."), m); err != nil {
			return err
		}
	}
	return nil
}

// switches adds who took over in the other history alone.
func (h *History) switches(ctx context.Context, c Cluster, out []Difference) ([]Difference, error) {
	const newest = 100
	list, err := h.store.Switches(ctx, 0, newest)
	if err != nil {
		return nil, err
	}
	for _, there := range slices.Backward(list) {
		if there.Term < h.Shared.Term {
			continue
		}
		here, err := c.Switch(ctx, there.Term)
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
		if here == there {
			continue
		}
		d := Difference{What: whatSwitch + fmt.Sprint(there.Term), There: stamp(there.At) + ": " + there.String()}
		if err == nil {
			d.Here = stamp(here.At) + ": " + here.String()
		}
		out = append(out, d)
	}
	return out, nil
}
