// What the other pages know about the crowd of the operator's page.

export const crowdsHallName = "Arena for the crowd";
