package manager

import "github.com/futago/futago/internal/notify"

// sender returns what sends notifications from this manager.
func (m *Manager) sender() *notify.Sender { return &notify.Sender{} }
