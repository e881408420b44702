package monitorcmd

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/internal/text/textfile"
)

type monitorOffersCmd struct {
	Node string `arg:"" optional:"" help:"ID of the node. For a scope, only the open offers are listed. Default: all nodes."`
}

// Run lists a host's services, each with the command that accepts its offer.
func (c *monitorOffersCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *discovery.NodeOffers) error {
		return cl.Get(e.Ctx, discovery.OffersPath, url.Values{"node": {cmp.Or(c.Node, string(futago.ScopeAll))}}, out)
	}, func(t *aligned.Writer, found discovery.NodeOffers) {
		if found.DeniesRelay {
			fmt.Fprintln(e.Err, "Warning: the host's agent.toml forbids network checks (runs.deny_relay), so they are not offered.")
		}
		if len(found.Unanswered) > 0 {
			fmt.Fprintf(e.Err, "Warning: no agent has listed the services of these nodes: %s\n", human.Few(found.Unanswered))
		}
		if c.Node == "" || len(found.Services) > 0 && found.Services[0].Node != "" {
			printOpenOffers(t, found.Services)
			return
		}
		cli.Row(t, "PROGRAM", "LISTENS", "TEMPLATE", "STATE", "ACCEPT WITH")
		for _, s := range found.Services {
			program := cmp.Or(cli.Printable(s.Program), "-")
			if len(s.Offers) == 0 {
				cli.Row(t, program, listens(&s.FoundService), "-", cmp.Or(strings.Join(s.Monitors, ","), "-"), "")
			}
			for i := range s.Offers {
				cli.Row(t, program, listens(&s.FoundService), s.Offers[i].Template, s.Offers[i].State, acceptCommand(c.Node, &s.Offers[i]))
			}
		}
	})
}

func printOpenOffers(t *aligned.Writer, services []discovery.OfferedService) {
	cli.Row(t, "NODE", "PROGRAM", "LISTENS", "TEMPLATE", "ACCEPT WITH")
	for _, s := range services {
		for i := range s.Offers {
			cli.Row(t, s.Node, cmp.Or(cli.Printable(s.Program), "-"), listens(&s.FoundService), s.Offers[i].Template, acceptCommand(string(s.Node), &s.Offers[i]))
		}
	}
}

func listens(s *monitoring.FoundService) string {
	var places []string
	for _, port := range s.Ports {
		if slices.Contains(s.LocalOnly, port) {
			places = append(places, fmt.Sprint("localhost:", port))
		} else {
			places = append(places, fmt.Sprint(port))
		}
	}
	return cmp.Or(strings.Join(places, ","), cli.Printable(strings.Join(s.Sockets, ",")), "-")
}

func acceptCommand(node string, o *discovery.Offer) string {
	if o.State != discovery.Offered {
		return ""
	}
	command := fmt.Sprintf("futago monitor add %s %s --offer", o.Template, node) + nameFlag(o.Use)
	if o.Account != "" && o.Account != monitoring.RedisAccount && o.Credential == "" {
		command += " --user futago"
	}
	return command
}

type monitorDismissCmd struct {
	Template string            `arg:"" help:"See futago monitor offers."`
	Node     futago.FacilityID `arg:"" help:"ID of the node."`
	Name     string            `help:"The name in the offer's command, if it has one."`
	Undo     bool              `help:"Offer it again."`
}

// Run dismisses an offer.
func (c *monitorDismissCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *discovery.OfferDismissal) error {
		return cl.Do(e.Ctx, http.MethodPost, discovery.DismissalsPath, cli.NewKey(), discovery.OfferDismissal{Node: c.Node, Template: c.Template, Use: c.Name, Undo: c.Undo}, out)
	}, func(t *aligned.Writer, d discovery.OfferDismissal) {
		state := "no longer offered"
		if d.Undo {
			state = "offered again"
		}
		cli.Row(t, fmt.Sprintf("Template %s is %s for node %s.", templates.Label(d.Template, d.Use), state, d.Node))
	})
}

// account returns the account that the flags give, or nil.
func (c *monitorAddCmd) account(e *cli.Env) (account *monitoring.Login, err error) {
	var password string
	switch {
	case c.PasswordFile != "":
		var text []byte
		text, err = cli.ReadFile(c.PasswordFile)
		if err == nil {
			password, err = textfile.SecretLine(text)
		}
	case c.User != "":
		password, err = cli.ReadPassword(e)
	default:
		return account, nil
	}
	return &monitoring.Login{User: c.User, Password: resource.Secret(password)}, err
}
