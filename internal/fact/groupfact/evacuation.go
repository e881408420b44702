package groupfact

import "github.com/futago/futago/internal/fact"

// Where the groups of a host in maintenance are.
var (
	Evacuated = fact.Declare(fact.Kind{
		Code: "group-evacuated", Params: "group host",
		English:  "group {group} runs on host {host}",
		Japanese: "グループ {group} はホスト {host} で稼働しています",
	})
	StillOnHost = fact.Declare(fact.Kind{
		Code: "group-still-on-host", Params: "group host cause",
		English:  "group {group} is still on host {host}: {cause}",
		Japanese: "グループ {group} はまだホスト {host} にあります: {cause}",
	})
	NotEvacuated = fact.Declare(fact.Kind{
		Code: "group-not-evacuated", Params: "group phase cause",
		English:  "group {group} is {phase}: {cause}",
		Japanese: "グループ {group} の状態は {phase} です: {cause}",
	})
	YetToMove = fact.Declare(fact.Kind{
		Code:     "group-yet-to-move",
		English:  "it has yet to move",
		Japanese: "移動を待っています",
	})
	KeptByHold = fact.Declare(fact.Kind{
		Code:     "group-kept-by-hold",
		English:  "it is held",
		Japanese: "現状維持の指示中です",
	})
	KeptOnOnlyHost = fact.Declare(fact.Kind{
		Code:     "group-kept-on-only-host",
		English:  "it has no other host",
		Japanese: "他のホストがありません",
	})
	HostEmpty = fact.Declare(fact.Kind{
		Code: "host-empty", Params: "host",
		English:  "host {host} is empty: its failover groups run on the other host",
		Japanese: "ホスト {host} の退避は完了しました。フェイルオーバーグループはもう一方のホストで稼働しています",
	})
	HostNotEmpty = fact.Declare(fact.Kind{
		Code: "host-not-empty", Params: "host cause",
		English:  "host {host} is not ready for its maintenance: {cause}",
		Japanese: "ホスト {host} はメンテナンスの準備ができていません: {cause}",
	})
)
