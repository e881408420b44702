"use strict";
// What the job pages do without a form: zoom, choose a job, follow output, change a planned run.
(() => {
  const $ = (id) => document.getElementById(id),
    main = $("main");
  const triggerPath = (name) => `/api/v1/triggers/${encodeURIComponent(name)}`;

  // The zoom is kept outside the parts that update. A factor of 0 fits the graph.
  function zoom(factor) {
    const svg = main.querySelector(".net-graph svg");
    if (!svg) return;
    const { width, height } = svg.getBoundingClientRect(),
      natural = svg.viewBox.baseVal;
    main.style.setProperty(
      "--zoom",
      Math.max(0.2, Math.min(3, factor * Math.min(width / natural.width, height / natural.height))),
    );
    main.classList.toggle("zoomed", factor > 0);
  }

  function replan({ replan: trigger, at, unit }) {
    const form = $("replan").querySelector("form"),
      { verb, job, to } = form.elements,
      problem = form.querySelector(".note");
    const offer = () => {
      for (const [field, verbs] of [
        [job, ["hold", "release", "skip"]],
        [to, ["move"]],
      ])
        field.disabled = field.closest("label").hidden = !verbs.includes(verb.value);
      job.required = verb.value === "skip";
    };
    const ids = (net) => (net.jobs ?? []).flatMap((j) => [j.id, ...ids(j)]);
    form.reset();
    job.length = 1;
    to.value = ui.formatTime(new Date(at));
    $("replan-run").textContent = `${unit}, ${to.value}`;
    problem.hidden = true;
    const fail = async (e) => Object.assign(problem, { hidden: false, textContent: await errorText(e.message) });
    ui.api("GET", `/api/v1/jobs/${unit}`).then(
      ({ reply }) => job.replaceChildren(job.firstChild, ...ids(reply).map((id) => new Option(id))),
      fail,
    );
    form.onchange = offer;
    Object.assign(form.dataset, { trigger, at });
    offer();
    $("replan").showModal();
  }

  const replanning = ui.submits($("replan")?.querySelector("form"), async ({ verb, job, to, comment }) => {
    const { trigger, at } = replanning.dataset;
    const operation = {
      verb: verb.value,
      at,
      comment: comment.value,
      job: (!job.disabled && job.value) || undefined,
      to: to.disabled ? undefined : ui.parseTime(to.value),
    };
    if (operation.to === null) throw new Error(t("Write the time like 2027-01-31 22:00."));
    await ui.api("POST", `${triggerPath(trigger)}/operate`, operation);
    $("replan").close();
    ui.toast(t("The planned run was changed."));
    ui.refresh();
  });

  main.addEventListener("click", (event) => {
    const data = event.target.closest("[data-zoom], [data-replan]")?.dataset ?? {},
      link = event.target.closest("#session a[href^='?job=']");
    if (data.zoom) zoom(Number(data.zoom));
    if (data.replan) replan(data);
    if (link && !event.ctrlKey && !event.metaKey) {
      event.preventDefault();
      history.replaceState(null, "", link.getAttribute("href"));
      getSelection().removeAllRanges();
      $("chosen").scrollIntoView({ block: "nearest" });
      ui.refresh();
    } else if (event.target.closest("#chosen")) {
      // it stays while the reader works in it
      history.replaceState(null, "", `?job=${$("chosen").dataset.job}`);
    }
  });

  const followed = new Map();
  function follow(figure) {
    const append = ui.terminal(figure),
      status = figure.querySelector(".is"),
      place = { stdout: 0, stderr: 0 };
    const decoder = (detected) => {
      try {
        return new TextDecoder(figure.dataset.charset || detected);
      } catch {
        return new TextDecoder();
      }
    };
    const decoders = { stdout: decoder(), stderr: decoder() };
    const say = (look, text) => Object.assign(status, { className: `is ${look}`, textContent: t(text) });
    (function connect() {
      if (!figure.isConnected) return;
      if (ui.isSignedOut()) return void setTimeout(connect, 2000);
      const source = new EventSource(
        `/api/v1/runs/${encodeURIComponent(figure.dataset.run)}/output?${new URLSearchParams(place)}`,
      );
      followed.set(figure, source);
      source.onopen = () => say("busy", "live");
      source.onerror = () => {
        source.close();
        say("poor", "reconnecting");
        setTimeout(connect, 2000);
      };
      source.onmessage = ({ data }) => {
        const { part, state, charset } = JSON.parse(data);
        if (state && state !== "ordered" && state !== "granted") {
          source.close();
          say("dim", "ended");
        }
        if (!part) return;
        if (charset && decoder(charset).encoding !== decoders[part.stream].encoding)
          decoders[part.stream] = decoder(charset);
        const bytes = Uint8Array.from(atob(part.data ?? ""), (c) => c.charCodeAt(0)),
          missed = part.offset - place[part.stream];
        if (missed > 0) append("sub", `${t("[{} omitted]", ui.quantity("bytes", missed))}\n`);
        append(part.stream, decoders[part.stream].decode(bytes.subarray(Math.max(0, -missed)), { stream: !part.last }));
        place[part.stream] = Math.max(place[part.stream], part.offset + bytes.length);
      };
    })();
  }

  function outputs() {
    for (const [figure, source] of followed)
      if (!figure.isConnected) {
        source.close();
        followed.delete(figure);
      }
    for (const figure of main.querySelectorAll("[data-run]")) if (!followed.has(figure)) follow(figure);
  }
  main.addEventListener("renewed", outputs);
  outputs();
  main.querySelector(".run-grid")?.scrollTo(main.querySelector(".run-grid").scrollWidth, 0); // to the newest
})();
