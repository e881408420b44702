package monitoring

import (
	"time"

	"github.com/futago/futago/internal/replica/record"
)

// UpgradeStep is the name of the migration that brings templates and the defaults of checks up to date.
const UpgradeStep = "shipped checks"

// Upgrade says when an upgrade added a monitor, or changed what it finds.
type Upgrade struct {
	Monitor string    `json:"monitor"`
	At      time.Time `json:"at"`
}

// Upgrades has them by the monitor's name. Each is committed together with its monitor.
const Upgrades record.Class[Upgrade] = "upgraded monitor"
