package main

import (
	"context"
	"fmt"
	"net/url"
	"os/exec"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/config"
)

// startServices shows the journal after a failure, because systemctl does not say why.
func startServices(e *env) error {
	err := system(e.ctx, "systemctl", "enable", "--now", "futago", "futago-groups")
	if err == nil {
		return nil
	}
	journal := exec.CommandContext(e.ctx, "journalctl", "--unit=futago", "--lines=10", "--output=cat", "--no-pager")
	journal.Stdout = e.err
	_ = journal.Run() // the error below names the command too
	return futago.Errorf(futago.CodeInternal, "the service did not start, so the set-up is not finished").Wrap(err).
		WithAction("see journalctl -u futago, remove the cause, and run the same command again")
}

// resume finishes a set-up whose manager started, but got no admin.
func (c *setupCmd) resume(e *env, cfg config.Config) error {
	member := futago.Errorf(futago.CodeConflict, "this host is already a member of a cluster").WithAction("see futago status")
	if !hasNoUsers(e) {
		return member
	}
	if err := c.readPassword(); err != nil {
		return err
	}
	if c.Mode != modeCreate || c.password == "" {
		return member.WithAction("it has no admin yet: run futago user add %s --role admin", c.Admin)
	}
	address, err := c.published()
	if err != nil {
		return err
	}
	fmt.Fprintln(e.err, "The manager already runs, and keeps its settings. Adding the admin.")
	c.Third = false // another member has joined, or the users could not be read
	if err := c.addAdmin(e); err != nil {
		return err
	}
	return c.announce(e, cfg, address)
}

// hasNoUsers reports false if the manager cannot tell.
func hasNoUsers(e *env) bool {
	cl, err := e.client()
	if err != nil {
		return false
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(e.ctx, 5*time.Second)
	defer cancel()
	var users []futago.User
	err = cl.Get(ctx, "/api/v1/users", url.Values{"consistency": {"strong"}}, &users)
	return err == nil && len(users) == 0
}
