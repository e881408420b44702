package agent

import "context"

// serveGuests does nothing, because guest probes need a Linux host.
func (*agent) serveGuests(context.Context) {}
