package hostchecks

import (
	"context"
	"io/fs"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

const netDir = "sys/class/net"

// bonds checks each link of each bond, as Documentation/networking/bonding.rst describes them in sysfs.
func bonds(root fs.FS) measurement {
	return func(context.Context) (r monitoring.Result, _ error) {
		for bond := range strings.FieldsSeq(attribute(root, netDir, "bonding_masters")) {
			r = append(r, linksOf(root, bond)...)
		}
		return r.OrNothingToCheck(), nil
	}
}

func linksOf(root fs.FS, bond string) (r monitoring.Result) {
	links := strings.Fields(attribute(root, netDir, bond, "bonding/slaves"))
	up := slices.DeleteFunc(slices.Clone(links), func(link string) bool {
		// Without link monitoring, a bond calls every link up.
		return attribute(root, netDir, link, "bonding_slave/mii_status") != "up" || attribute(root, netDir, link, "carrier") != "1"
	})
	for _, link := range links {
		item := monitoring.Item{Key: link}
		if slices.Contains(up, link) && !aggregated(root, bond, link) {
			item.Outcome = monitoring.Down // a link to a second switch may never have been in use
			r = append(r, item.With("up", 0).Saying(alertfact.BondLinkUnused.New(bond, link)))
			continue
		}
		if slices.Contains(up, link) {
			r = append(r, item.With("up", 1).Saying(alertfact.BondLinkUp.New(bond, link)))
			continue
		}
		item.Outcome = monitoring.Down
		if numberIn(root, netDir, link, "bonding_slave/link_failure_count") > 0 { // it was up before monitoring began
			item.Outcome = monitoring.Failed
		}
		r = append(r, item.With("up", 0).Saying(alertfact.BondLinkDown.New(bond, link, len(up), len(links))))
	}
	return r
}

// aggregated reports whether a link is in the active aggregator of an 802.3ad bond. Other bonds have none.
func aggregated(root fs.FS, bond, link string) bool {
	active := numberIn(root, netDir, bond, "bonding/ad_aggregator")
	return active == 0 || active == numberIn(root, netDir, link, "bonding_slave/ad_aggregator_id")
}
