// Package demolab tests futago demo as a newcomer uses it, with changes of leader.
package demolab
