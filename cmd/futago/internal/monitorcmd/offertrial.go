package monitorcmd

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/internal/text/lazy"
)

// maxTriedNames is for how many nodes and scopes one command tries an offer.
const maxTriedNames = 10

// offerTrial runs the checks of an offer once, before they are stored.
type offerTrial struct {
	intent   templates.TemplateIntent
	warnings []string
	// failed says that a check has run, and did not work.
	failed bool
	// available are the site's templates, which are read after a failure.
	available []templates.Available
}

func (o *offerTrial) run(e *cli.Env, cl *client.Client) {
	names := o.intent.Names
	if len(names) > maxTriedNames {
		o.warnings = append(o.warnings, "these nodes were not tested: "+human.Few(names[maxTriedNames:]))
		names = names[:maxTriedNames]
	}
	for _, name := range names {
		if err := o.try(e, cl, name); err != nil {
			o.warnings = append(o.warnings, fmt.Sprintf("the checks of %s could not be tested: %v", name, err))
		}
	}
	if o.failed {
		_ = cl.Get(e.Ctx, templates.AvailablePath, nil, &o.available) // without them, no statements are printed
	}
}

// try notes the first check that fails on each node of a name.
func (o *offerTrial) try(e *cli.Env, cl *client.Client, name string) error {
	in := &o.intent
	cl = cl.WithoutWarnings() // the change itself gives them
	q := url.Values{"template": {in.Template}, "name": {name}, "action": {string(in.Action)}, "unset": in.Unset, "consistency": {"strong"}}
	q.Set("offer", "true")
	q.Set("use", in.Use)
	q.Set("replace", strconv.FormatBool(in.Replace))
	for parameter, value := range in.Values {
		q.Add("set", parameter+"="+string(value))
	}
	var plan templates.Plan
	if err := cl.Get(e.Ctx, templates.PlanPath, q, &plan); err != nil {
		return err
	}
	failed := map[string]bool{}
	for _, m := range plan.Tests {
		if failed[string(m.On)] {
			continue
		}
		signIn(&m, in.Account)
		var statuses []monitoring.Status
		if err := cl.Do(e.Ctx, http.MethodPost, monitoring.TestPath, cli.NewKey(), m, &statuses); err != nil {
			return err
		}
		for i := range statuses {
			if problem := failureOf(&statuses[i]); problem != "" {
				o.warnings = append(o.warnings, fmt.Sprintf("the test of %s on %s has failed: %s", m.Name, m.On, problem))
				o.failed, failed[string(m.On)] = true, true
			}
		}
	}
	return nil
}

// signIn gives an account to a check that would take one from its node's credentials.
func signIn(m *monitoring.Monitor, account *monitoring.Login) {
	switch {
	case account == nil || m.Account() == "":
	case m.SQL != nil:
		m.SQL.Login = *account
	case m.Redis != nil:
		m.Redis.Login = *account
	}
}

// failureOf returns why a check does not work, or "". A problem of one item shows that it works.
func failureOf(s *monitoring.Status) string {
	for i := range s.Items {
		if item := &s.Items[i]; item.Key == "" && item.Priority != alert.OK && item.Priority.Rank() > 0 {
			return cmp.Or(item.Message, string(item.Priority))
		}
	}
	return ""
}

// report prints the warnings, and after a failure the statements that create the template's account.
func (o *offerTrial) report(e *cli.Env) {
	for _, text := range o.warnings {
		fmt.Fprintf(e.Err, "Warning: %s\n", cli.Printable(text))
	}
	t := templates.Lookup(o.available, o.intent.Template)
	if t.Grant == "" {
		return
	}
	fmt.Fprintln(e.Err, "If the account does not exist yet, create it with its password in place of PASSWORD:")
	user := cmp.Or(cmp.Or(o.intent.Account, &monitoring.Login{}).User, "futago")
	for line := range strings.Lines(grantFor(t, user)) {
		fmt.Fprintf(e.Err, "  %s\n", cli.Printable(strings.TrimSuffix(line, "\n")))
	}
}

var plainIdentifier = lazy.MustCompile(`^[a-z_][a-z0-9_]*$`)

// grantFor returns the statements that create a local account. It never prints the password.
func grantFor(t *templates.Available, user string) string {
	switch {
	case t.Account == "mysql":
		user = "'" + strings.NewReplacer(`\`, `\\`, "'", "''").Replace(user) + "'"
	case !plainIdentifier().MatchString(user):
		user = `"` + strings.ReplaceAll(user, `"`, `""`) + `"`
	}
	return strings.NewReplacer("{{user}}", user, "{{password}}", "'PASSWORD'", "{{host}}", "'localhost'").Replace(t.Grant)
}
