package manager

import (
	"context"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/bytetext"
)

// ofJobs stands before what is sealed for jobs. Whoever may define them could else have the
// password of a node opened, or any other secret of which he has seen the sealed text.
const ofJobs = kinds.JobSecretPrefix

// sealJobs encrypts the secrets of a unit. One that comes back masked stays as it is.
func (s backend) sealJobs(ctx context.Context, u futago.JobUnit) (futago.JobUnit, error) {
	var present futago.JobUnit
	return u.WithSecrets(func(v *futago.JobVariable) (string, error) {
		if *v.Value != futago.Masked {
			return s.m.sealForJobs(*v.Value)
		}
		if present.ID == "" {
			var err error
			if present, err = s.sealedUnit(ctx, u.ID); err != nil && futago.CodeOf(err) != futago.CodeNotFound {
				return "", err
			}
		}
		i := slices.IndexFunc(present.Variables, func(o futago.JobVariable) bool {
			return o.Name == v.Name && o.Type == futago.JobTypeSecret && o.Value != nil
		})
		if i < 0 {
			return "", futago.Errorf(futago.CodeInvalid, "variable %q is masked, but has no stored value", v.Name).WithAction("give the secret itself")
		}
		return *present.Variables[i].Value, checkReceivers(&u, &present, v.Name)
	})
}

// sealGiven encrypts the answers to questions for secrets. Another session may have passed
// on what is sealed already.
func (m *Manager) sealGiven(u *futago.JobUnit, given map[string]string) (map[string]string, error) {
	given = maps.Clone(given)
	for _, v := range u.Variables {
		value, ok := given[v.Name]
		if !ok || v.Type != futago.JobTypeSecret {
			continue
		}
		sealed, err := m.sealForJobs(m.openForJobs(value, false))
		if err != nil {
			return nil, err
		}
		given[v.Name] = sealed
	}
	return given, nil
}

func (m *Manager) sealForJobs(plain string) (string, error) {
	sealed, err := m.dir.Keys().Seal(ofJobs + plain)
	return sealed.Reveal(), err
}

// sealedText finds what [engine.SealedText] makes.
var sealedText = regexp.MustCompile(`\{\{` + futago.SealedPrefix + `[A-Za-z0-9+/]+\}\}`)

// openForJobs puts the secrets of jobs into a text, which is JSON perhaps. What cannot be
// opened stays as it is: the run fails by it, and the log of this manager says why.
func (m *Manager) openForJobs(text string, inJSON bool) string {
	if !strings.Contains(text, futago.SealedPrefix) {
		return text
	}
	return sealedText.ReplaceAllStringFunc(text, func(found string) string {
		plain, err := m.dir.Keys().Open(futago.Secret(strings.Trim(found, "{}")))
		plain, ours := strings.CutPrefix(plain, ofJobs)
		if err != nil || !ours {
			m.log.Warn("cannot decrypt a job's secret", "err", err)
			return found
		}
		if inJSON {
			b, _ := json.Marshal(plain) // a text always has a form
			plain = string(b[1 : len(b)-1])
		}
		return plain
	})
}

// openOrder puts secrets into an order that is on its way to an agent. A script has none.
// The agent is told to mask them in the output.
func (m *Manager) openOrder(o *futago.RunOrder) {
	var secrets []string
	if !runoutput.HasPatterns(o) { // they must see a value that only has a credential's name; the manager masks it afterwards
		secrets = runlog.UnsealedOf(o)
	}
	open := func(text string, inJSON bool) string {
		for _, sealed := range sealedText.FindAllString(text, -1) {
			secrets = append(secrets, m.openForJobs(sealed, false))
		}
		return m.openForJobs(text, inJSON)
	}
	for _, text := range []*string{&o.Command, &o.User, &o.Directory, &o.OutputFile, &o.StopCommand} {
		*text = open(*text, false)
	}
	if o.Task != nil {
		o.Task = json.RawMessage(open(string(o.Task), true))
	}
	for name, value := range o.Env { // the order is this request's own
		o.Env[name] = open(value, false)
	}
	slices.Sort(secrets)
	runoutput.SetSecrets(o, slices.Compact(secrets))
	o.ScriptBytes = bytetext.Escaped(o.Script)
}
