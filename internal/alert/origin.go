package alert

import "net/netip"

// Origin says who has sent the event of a rule: [AcceptedOrigin], or else the sender's address.
// It is "" where no origin was judged, as before cluster version 9.
type Origin string

// AcceptedOrigin stands for every sender that is accepted.
const AcceptedOrigin Origin = "accepted"

// IsUnaccepted reports whether it is the address of a sender that is not accepted.
func (o Origin) IsUnaccepted() bool { return o != "" && o != AcceptedOrigin }

// Address returns the address of a sender that is not accepted.
func (o Origin) Address() netip.Addr {
	a, _ := netip.ParseAddr(string(o)) // the other origins have none
	return a
}
