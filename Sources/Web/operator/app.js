// Starts the operator's page. It uses the public API alone.

import { ignoreSecondPresses } from "../common/presses.js";
import { showDay } from "./day.js";
import { armDrill, showDrill } from "./drill.js";
import { showEvents } from "./event.js";
import { showGroup } from "./group.js";
import { clearHistory, openHistory } from "./history.js";
import { showNodes } from "./nodes.js";
import { showOverview } from "./overview.js";
import { forgetRoom, openQueue, showRoom } from "./queue.js";
import { showRates } from "./rates.js";
import { key, openSession } from "./session.js";
import { armTrial, showTrial } from "./trial.js";
import { Watch } from "./watch.js";
import { fillIn } from "./words.js";

ignoreSecondPresses();
fillIn(document);
openQueue();
openHistory();

const watch = new Watch(key);
armTrial(watch);
armDrill(watch);

const dayEveryMs = 15_000;
let day = { answering: "", at: 0 };

setInterval(() => {
  showOverview(watch);
  showNodes(watch);
  showTrial(watch);
  showDrill(watch);
  // At once when a node comes, goes or takes over, because that changes what is known.
  const answering = [watch.leader, ...watch.answering].map((node) => node?.id).join();
  if (answering === day.answering && Date.now() - day.at < dayEveryMs) return;
  day = { answering, at: Date.now() };
  showDay(watch);
  showGroup(watch);
}, 250);
setInterval(() => showRates(watch), 1_000);

async function lookForEvents() {
  await showEvents({
    changed: () => {
      forgetRoom();
      clearHistory();
    },
    queueIs: showRoom,
  });
}
lookForEvents();
setInterval(lookForEvents, 30_000);
// Closed sales show their events to those with a key.
openSession(() => {
  lookForEvents();
  showTrial(watch);
});
