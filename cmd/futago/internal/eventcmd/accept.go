package eventcmd

import (
	"net/http"
	"net/netip"
	"slices"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type settingsAcceptCmd struct {
	cli.DryRunFlag
	Senders []string `arg:"" help:"Addresses or address prefixes."`
}

// Run adds the senders to accepted_senders.
func (c *settingsAcceptCmd) Run(e *cli.Env) error {
	var added []netip.Prefix
	for _, text := range c.Senders {
		p, err := futago.ParsePrefix(text)
		if err != nil {
			return err
		}
		added = append(added, p)
	}
	return cli.Call(e, func(cl *client.Client, s *futago.IntakeSettings) error {
		if err := cl.Get(e.Ctx, settingsPath, nil, s); err != nil {
			return err
		}
		for _, p := range added {
			if !slices.Contains(s.AcceptedSenders, p) {
				s.AcceptedSenders = append(s.AcceptedSenders, p)
			}
		}
		change := struct {
			Revision uint64         `json:"revision"`
			Senders  []netip.Prefix `json:"accepted_senders"`
		}{s.Revision, s.AcceptedSenders}
		return cl.Do(e.Ctx, http.MethodPatch, settingsPath+c.Request(e), cli.NewKey(), change, s)
	}, func(t *aligned.Writer, _ futago.IntakeSettings) {
		cli.Row(t, "Senders "+c.Outcome("accepted")+"."+e.Did())
	})
}
