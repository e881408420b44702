package runcmd

import (
	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// servedByLeader returns the nodes with a run over WinRM or SSH, as far as that is known.
func servedByLeader(e *cli.Env, c *client.Client) map[futago.FacilityID]bool {
	served := map[futago.FacilityID]bool{}
	for q := (futago.RunQuery{State: futago.RunStateGranted, Limit: futago.MaxPage}); ; {
		page, err := c.Runs(e.Ctx, q)
		for _, r := range page.Runs {
			if r.Agent == "remote" {
				served[r.Facility] = true
			}
		}
		q.Before = page.Next
		if err != nil || q.Before == 0 {
			return served
		}
	}
}
