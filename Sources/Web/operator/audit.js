// Compares what the nodes have sold. Each says a digest of its whole state at an entry of the log:
// at the same entry it is the same, or a seat has two stories. The nodes do this by themselves,
// too, and stop selling if they differ; here one sees it.

const rememberedMax = 500;
const togetherMs = 2_000;

export class Audit {
  /** `{at, nodes}`: when so many nodes were last seen alike. */
  last;
  #digests = new Map();

  hear(id, { index, value }) {
    const at = Date.now();
    const said = this.#digests.get(index) ?? new Map();
    this.#digests.set(index, said.set(id, { value, at }));
    if (this.#digests.size > rememberedMax) {
      this.#digests.delete(this.#digests.keys().next().value);
    }
    const lately = [...said.values()].filter((other) => at - other.at < togetherMs);
    const isAlike = lately.every((other) => other.value === value);
    if (isAlike && lately.length > 1) this.last = { at, nodes: lately.length };
  }
}
