package jobservice

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/credential"
	"github.com/futago/futago/internal/text/unixscript"
)

// ofJobs stands before what is sealed for jobs. Whoever may define them could else have the
// password of a node opened, or any other secret of which he has seen the sealed text.
const ofJobs = kinds.JobSecretPrefix

// sealJobs encrypts the secrets of a unit. One that comes back masked stays as it is.
func (s Service) sealJobs(ctx context.Context, u futago.JobUnit) (futago.JobUnit, error) {
	var present futago.JobUnit
	return u.WithSecrets(func(v *futago.JobVariable) (string, error) {
		if *v.Value != futago.Masked {
			return s.secrets().Seal(*v.Value)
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

// SealGiven encrypts the answers to questions for secrets. Another session may have passed
// on what is sealed already.
func (k Secrets) SealGiven(u *futago.JobUnit, given map[string]string) (map[string]string, error) {
	given = maps.Clone(given)
	for _, v := range u.Variables {
		value, ok := given[v.Name]
		if !ok || v.Type != futago.JobTypeSecret {
			continue
		}
		sealed, err := k.Seal(k.open(value, false))
		if err != nil {
			return nil, err
		}
		given[v.Name] = sealed
	}
	return given, nil
}

// Seal encrypts a value so that only a job can have it opened.
func (k Secrets) Seal(plain string) (string, error) {
	sealed, err := k.Keys.Seal(ofJobs + plain)
	return sealed.Reveal(), err
}

// sealedText finds what [engine.SealedText] makes.
var sealedText = regexp.MustCompile(`\{\{` + futago.SealedPrefix + `[A-Za-z0-9+/]+\}\}`)

// open puts the secrets of jobs into a text, which is JSON perhaps. What cannot be
// opened stays as it is: the run fails by it, and the log of this manager says why.
func (k Secrets) open(text string, inJSON bool) string {
	if !strings.Contains(text, futago.SealedPrefix) {
		return text
	}
	return sealedText.ReplaceAllStringFunc(text, func(found string) string {
		plain, err := k.Keys.Open(futago.Secret(strings.Trim(found, "{}")))
		plain, ours := strings.CutPrefix(plain, ofJobs)
		if err != nil || !ours {
			k.Env.Log.Warn("cannot decrypt a job's secret", "err", err)
			return found
		}
		if inJSON {
			b, _ := json.Marshal(plain) // a text always has a form
			plain = string(b[1 : len(b)-1])
		}
		return plain
	})
}

// OpenOrder puts secrets into an order that is on its way to an agent. A script has none.
// The agent is told to mask them in the output.
func (k Secrets) OpenOrder(o *futago.RunOrder) {
	secrets := runlog.UnsealedOf(o)
	reveal := func(text string, inJSON bool) string {
		for _, sealed := range sealedText.FindAllString(text, -1) {
			secrets = append(secrets, k.open(sealed, false))
		}
		return k.open(text, inJSON)
	}
	for _, text := range []*string{&o.Command, &o.User, &o.Directory, &o.OutputFile, &o.StopCommand} {
		*text = reveal(*text, false)
	}
	if o.Task != nil {
		o.Task = json.RawMessage(reveal(string(o.Task), true))
	}
	for name, value := range o.Env { // the order is this request's own
		o.Env[name] = reveal(value, false)
	}
	if runoutput.HasPatterns(o) { // they must see the real output; the manager masks it afterwards
		secrets = nil
	}
	slices.Sort(secrets)
	runoutput.SetSecrets(o, slices.Compact(secrets))
	if o.Input != "" {
		o.Command, o.Script, o.Input = "/bin/sh", withInput(o.Command, k.open(o.Input, false)), ""
	}
	o.ScriptBytes = bytetext.Escaped(o.Script)
}

// withInput returns a script that runs a command with standard input, which is given in base64.
func withInput(command, input string) string {
	return "command -v base64 >/dev/null || { echo 'futago: --stdin needs base64 on this node' >&2; exit 127; }\n" +
		"base64 -d <<'END-OF-INPUT' | /bin/sh -c " + unixscript.Quote(command) + "\n" + input + "\nEND-OF-INPUT\n"
}

// receiversOf lists where the jobs of a net send a variable: nodes, servers and other units.
func receiversOf(j futago.Job, variable string) (list [][2]string) {
	for _, child := range j.Jobs {
		list = append(list, receiversOf(child, variable)...)
	}
	uses := false
	j.Jobs = nil
	j.MapTexts(func(text string, _ bool) string {
		uses = uses || slices.ContainsFunc(futago.ParseJobText(text), func(p futago.JobText) bool { return p.Variable == variable })
		return text
	})
	if uses && j.On != "" {
		list = append(list, [2]string{"on", j.On})
	}
	if uses && j.HTTP != nil {
		list = append(list, [2]string{"url", strings.ToLower(credential.Origin(j.HTTP.URL))})
	}
	if uses && j.Start != nil {
		list = append(list, [2]string{"start", string(j.Start.Unit)})
	}
	return list
}

// checkReceivers refuses to keep a secret variable that would go where it did not before.
func checkReceivers(next, stored *futago.JobUnit, variable string) error {
	known := receiversOf(stored.Job, variable)
	for _, r := range receiversOf(next.Job, variable) {
		if !slices.Contains(known, r) {
			return resource.Retargeted("variable "+variable, r[0])
		}
	}
	return nil
}

// SealOrder seals the values of an order that a client may not read, as those of a job are.
func (k Secrets) SealOrder(o *futago.RunOrder) (failure error) {
	if err := resource.CheckCommands(reflect.ValueOf(o)); err != nil {
		return err
	}
	seal := func(plain string) string {
		sealed, err := k.Seal(plain)
		failure = errors.Join(failure, err)
		return credential.Embed(futago.Secret(sealed))
	}
	o.Env = maps.Clone(o.Env)
	resource.ReplaceValue(reflect.ValueOf(o), seal)
	if o.Input != "" {
		o.Input = seal(o.Input)
	}
	return failure
}

// MaskFound returns a run's values with the sealed ones hidden, because any order could have those opened.
func MaskFound(values map[string]string) map[string]string {
	values = maps.Clone(values)
	for key, value := range values {
		if futago.Secret(value).Sealed() {
			values[key] = futago.Masked
		}
	}
	return values
}
