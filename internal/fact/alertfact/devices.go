package alertfact

import "github.com/futago/futago/internal/fact"

// The parts of network devices.
var (
	LinkUp = fact.Declare(fact.Kind{
		Code: "link-up", Params: "port",
		English:  "the link of {port} is up",
		Japanese: "{port} のリンクはアップしています",
	})
	OffBattery = fact.Declare(fact.Kind{
		Code:     "off-battery",
		English:  "the UPS no longer runs on battery",
		Japanese: "UPS はバッテリー運転を終了しました",
	})
	NeighbourUp = fact.Declare(fact.Kind{
		Code: "neighbour-up", Params: "protocol neighbour",
		English:  "the {protocol} neighbour {neighbour} is up again",
		Japanese: "{protocol} ネイバー {neighbour} は復旧しました",
	})
	RunsAfterRestart = fact.Declare(fact.Kind{
		Code:     "runs-after-restart",
		English:  "the device is running normally after the restart",
		Japanese: "機器は再起動後、正常に稼働しています",
	})
	Reserve = fact.Declare(fact.Kind{
		Code: "battery-reserve", Params: "charge remaining",
		English:  "the charge is {charge}[, and the remaining time is {remaining}]",
		Japanese: "充電率は {charge} です[。残り時間は {remaining} です]",
	})
	DrainedByTest = fact.Declare(fact.Kind{
		Code:     "drained-by-test",
		English:  "the battery is not judged during a test and its recharge",
		Japanese: "テスト中とその後の充電中はバッテリーを判定しません",
	})
	BatteryTestLasts = fact.Declare(fact.Kind{
		Code: "battery-test-lasts", Params: "limit",
		English:  "the battery test has lasted for more than {limit}",
		Japanese: "バッテリーのテストが {limit} を超えて続いています",
	})
	DeviceRestarted = fact.Declare(fact.Kind{
		Code: "device-restarted", Params: "ago inventory",
		English:  "the device restarted {ago} ago[; {inventory}]",
		Japanese: "機器は {ago} 前に再起動しました[。{inventory}]",
	})
	RestartExplained = fact.Declare(fact.Kind{
		Code:     "restart-explained",
		English:  "only the SNMP agent has restarted, or the outage was reported",
		Japanese: "SNMP エージェントだけが再起動したか、停止は通知済みです",
	})
	OtherEnd = fact.Declare(fact.Kind{
		Code: "other-end", Params: "port node",
		English:  "its other end is {port} of {node}",
		Japanese: "接続先は {node} の {port} です",
	})
	ItsPortIsDown = fact.Declare(fact.Kind{
		Code: "its-port-is-down", Params: "port device",
		English:  "its port {port} on {device} is down",
		Japanese: "接続先の {device} のポート {port} がダウンしています",
	})
	NodeRestarts = fact.Declare(fact.Kind{
		Code: "node-restarts", Params: "node",
		English:  "{node} restarts; waiting for it",
		Japanese: "{node} の再起動を待っています",
	})
	SpeedFell = fact.Declare(fact.Kind{
		Code: "speed-fell", Params: "speed former",
		English: "the link runs at {speed} instead of {former}", Advice: "check the cable and both ends, or resolve the alert to accept that speed",
		Japanese: "リンク速度が {former} から {speed} に低下しました", JapaneseAdvice: "ケーブルと両端の設定を確認してください。この速度でよければアラートを解決してください",
	})
	TestsBattery = fact.Declare(fact.Kind{
		Code:     "tests-battery",
		English:  "the UPS tests its battery",
		Japanese: "UPS はバッテリーのテスト中です",
	})
	PartHealthy = fact.Declare(fact.Kind{
		Code:     "part-healthy",
		English:  "the device reports that the part is healthy",
		Japanese: "機器は部品が正常であると報告しています",
	})
	PortShutDown = fact.Declare(fact.Kind{
		Code: "port-shut-down", Params: "port",
		English:  "an administrator has shut down {port}",
		Japanese: "{port} は管理者によって停止されました",
	})
	PollContradicted = fact.Declare(fact.Kind{
		Code:     "poll-contradicted",
		English:  "an event has just reported another state than the poll; waiting for the next poll",
		Japanese: "直前のイベントとポーリングの結果が異なります。次のポーリングを待っています",
	})
	QuietLinkDown = fact.Declare(fact.Kind{
		Code: "quiet-link-down", Params: "said",
		English:  "{said}; a lost link raises no alert on this port",
		Japanese: "{said}。このポートではリンクダウンはアラートになりません",
	})
	PortVanished = fact.Declare(fact.Kind{
		Code:     "port-vanished",
		English:  "the device no longer lists this port; resolve the alert if that is intended",
		Japanese: "機器がこのポートを報告しなくなりました。意図した変更であればアラートを解決してください",
	})
	PortsVanished = fact.Declare(fact.Kind{
		Code: "ports-vanished", Params: "count ports",
		English:        "the device no longer lists {count} of the ports that were in use: {ports}",
		Advice:         "check their stack member or line card, or resolve the alert if it was removed",
		Japanese:       "使用されていた {count} 個のポートを機器が報告しなくなりました: {ports}",
		JapaneseAdvice: "スタックメンバーまたはラインカードを確認してください。取り外した場合はアラートを解決してください",
	})
	PortsReturned = fact.Declare(fact.Kind{
		Code:     "ports-returned",
		English:  "the device lists all its ports again",
		Japanese: "機器は再びすべてのポートを報告しています",
	})
	SpeedDisproved = fact.Declare(fact.Kind{
		Code: "speed-disproved", Params: "speed",
		English:  "its usage is unknown, because traffic has repeatedly exceeded its reported speed of {speed}",
		Japanese: "トラフィックが報告された速度 {speed} を繰り返し超えたため、使用率は不明です",
	})
	SNMPUserRejected = fact.Declare(fact.Kind{
		Code: "snmp-user-rejected", Params: "user field credential",
		English:        "the device rejects the SNMPv3 user {user}[ of credential {credential}]",
		Advice:         "compare its name, its protocols and the passphrase {field} with the device's settings",
		Japanese:       "機器が[認証情報 {credential} の] SNMPv3 ユーザー {user} を拒否しました",
		JapaneseAdvice: "ユーザー名、プロトコル、パスフレーズ {field} を機器の設定と比較してください",
	})
	DeviceFailedOver = fact.Declare(fact.Kind{
		Code: "device-failed-over", Params: "field had now",
		English:        "another member of the stack or pair has taken over: its {field} is {now}, and was {had}",
		Advice:         "check why the other member gave up; the node's checks continue",
		Japanese:       "スタックまたはペアの別のメンバーが引き継ぎました: {field} は {had} から {now} になりました",
		JapaneseAdvice: "元のメンバーが停止した原因を確認してください。ノードのチェックは継続します",
	})
)
